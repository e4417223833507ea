package com.example;

/** What is called over the network. */
public interface Stock {

    String count();
}
