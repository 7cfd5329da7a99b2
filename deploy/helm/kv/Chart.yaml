apiVersion: v2
name: kv
description: A distributed key-value store, with TLS and users turned on
version: 0.18.0
appVersion: 0.18.0
kubeVersion: '>=1.27.0-0'
