package com.example;

import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;

/** Serves the stock. It has no settings of its own. */
public final class StockProvider implements Stock {

    @Override
    public String count() {
        return "3 in stock";
    }

    public static void main(String[] args) {
        ServiceConfig<Stock> service = new ServiceConfig<>();
        service.setInterface(Stock.class);
        service.setRef(new StockProvider());
        DubboBootstrap dubbo = DubboBootstrap.getInstance().service(service).start();
        System.out.println("the provider has started");
        dubbo.await();
    }
}
