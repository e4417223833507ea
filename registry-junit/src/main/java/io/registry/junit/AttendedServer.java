package io.registry.junit;

import java.io.IOException;

/**
 * The server process's main class. It runs the executable jar and reads a stop command from standard input, which works
 * on every platform. End of input means that the test process died; the server then deletes its working directory and
 * halts.
 */
final class AttendedServer {

    static final int STOP = 's';

    private static final String JAR_MAIN = "org.springframework.boot.loader.launch.JarLauncher";

    private AttendedServer() {}

    public static void main(String[] args) throws ReflectiveOperationException {
        WorkDirectory directory = WorkDirectory.ofThisProcess();
        Thread attending = new Thread(() -> attend(directory), "attending");
        attending.setDaemon(true);
        attending.start();
        Class.forName(JAR_MAIN).getMethod("main", String[].class).invoke(null, (Object) args);
    }

    private static void attend(WorkDirectory directory) {
        if (readCommand() == STOP) {
            System.exit(0);
        }
        directory.delete();
        Runtime.getRuntime().halt(1);
    }

    /** Returns the next input byte, or -1 if the test process has ended. */
    private static int readCommand() {
        try {
            return System.in.read();
        } catch (IOException e) {
            return -1;
        }
    }
}
