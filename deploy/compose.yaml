# Three nodes on one machine, for development and tests: docker compose -f deploy/compose.yaml up --build --wait
#
# A client sends each operation to the replicas of its key, at the addresses by which the nodes know each other. Names such as
# node1 mean nothing on the host. So the nodes share one network namespace, whose ports are published under the same numbers:
# 127.0.0.1:50051 is then the first node both for the other nodes and for the host.
#
# If the ports are taken, change them in KV_PEERS, KV_ENDPOINTS and `ports` before the first start. KV_REDIS_PORT sets the gateway's.
# Restart `network` only through Compose, which restarts the others after it.
name: kv

x-container: &container
  image: kv:0.18.0
  pull_policy: never # It is built here; an image of that name in a registry would be somebody else's.
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']

x-in-network: &in-network
  <<: *container
  network_mode: service:network
  # A restart gives `network` a new namespace, which the others enter only if they restart after it.
  depends_on: { network: { condition: service_started, restart: true } }

x-node: &node
  <<: *in-network
  stop_grace_period: 15s # A node takes up to nine seconds to stop.
  mem_limit: 1g # A node refuses puts at 60 % of this. Without it, each of the three would count on the whole machine.

x-environment: &environment
  KV_PEERS: node1@127.0.0.1:50051,node2@127.0.0.1:50052,node3@127.0.0.1:50053
  KV_HTTP_HOST: 0.0.0.0
  KV_OPEN_ACCESS: 'true' # The ports below are published only on the host's loopback.

services:
  # It only holds the namespace, so that any node can be stopped without cutting off the other two.
  network:
    <<: *container
    build: { context: .., dockerfile: deploy/Dockerfile }
    entrypoint: [sleep, infinity]
    init: true
    # It is healthy if a node serves in its namespace.
    healthcheck:
      test: for port in 8051 8052 8053; do KV_HTTP_PORT=$$port node /opt/kv/health-check.mjs && exit; done
    # The cluster has neither TLS nor users, so only the host itself may reach it.
    ports:
      - 127.0.0.1:50051-50053:50051-50053
      - 127.0.0.1:8051-8053:8051-8053
      # This port is taken even without the gateway, so by default it is not the one that a local Redis has.
      - 127.0.0.1:${KV_REDIS_PORT:-56379}:6379

  node1:
    <<: *node
    environment: { <<: *environment, KV_ID: node1, KV_HTTP_PORT: '8051' }
    volumes: [node1:/data]

  node2:
    <<: *node
    environment: { <<: *environment, KV_ID: node2, KV_HTTP_PORT: '8052' }
    volumes: [node2:/data]

  node3:
    <<: *node
    environment: { <<: *environment, KV_ID: node3, KV_HTTP_PORT: '8053' }
    volumes: [node3:/data]

  # The Redis gateway starts with --profile redis.
  redis:
    <<: *in-network
    profiles: [redis]
    command: [kv-redis]
    environment: { KV_ENDPOINTS: '127.0.0.1:50051,127.0.0.1:50052,127.0.0.1:50053', KV_OPEN_ACCESS: 'true' }

volumes:
  node1:
  node2:
  node3:
