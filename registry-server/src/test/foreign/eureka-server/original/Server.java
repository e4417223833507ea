package original;

import java.io.PrintStream;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.netflix.eureka.server.EnableEurekaServer;

/** Eureka's own server. It runs until its input ends. */
@EnableEurekaServer
@SpringBootApplication
public class Server {

    public static void main(String[] args) throws Exception {
        PrintStream answers = System.out;
        System.setOut(System.err);
        SpringApplication.run(Server.class, args);
        answers.println("ok");
        System.in.readAllBytes();
        Runtime.getRuntime().halt(0);
    }
}
