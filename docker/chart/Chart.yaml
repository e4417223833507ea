apiVersion: v2
name: registry
description: A service registry and configuration store that speaks the protocols of Nacos
type: application
version: 2.1.0
appVersion: 2.1.0
