# Three nodes and two front-ends on one machine. See admin/docs/containers.md.
#
#   docker compose run --rm --build secrets
#   docker compose up --detach --wait
#   docker compose exec admin parley invite --admin --url http://localhost:8001
name: parley

x-common: &common
  image: parley:local
  pull_policy: never
  restart: unless-stopped
  init: true # As process 1, `parley` commands would ignore Ctrl-C.
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  stop_grace_period: 30s

x-nodes: &nodes logd-1:7001,logd-2:7001,logd-3:7001

x-healthcheck: &healthcheck
  interval: 5s
  timeout: 5s
  start_period: 2m

x-logd: &logd
  <<: *common
  command: [logd]
  healthcheck:
    <<: *healthcheck
    test: [CMD, parley-entrypoint, ready, "7201"]

x-logd-environment: &logd-environment
  LOGD_CLUSTER_CA: /run/secrets/ca.pem
  LOGD_DATA_KEY: /run/keys/data.key

x-chatd: &chatd
  <<: *common
  command: [chatd]
  secrets: [ca.pem, front-end.pem]
  healthcheck:
    <<: *healthcheck
    test: [CMD, parley-entrypoint, ready, "8101"]

x-chatd-environment: &chatd-environment
  CHATD_NODES: *nodes
  CHATD_CLUSTER_CA: /run/secrets/ca.pem
  CHATD_CLUSTER_CERT: /run/secrets/front-end.pem
  CHATD_DATA_KEY: /run/keys/data.key
  CHATD_PLAIN_HTTP: any # The ports are published only on localhost, but Docker hides that.
  CHATD_ORIGIN: http://localhost:8001 http://localhost:8002

services:
  logd-1:
    <<: *logd
    environment:
      <<: *logd-environment
      LOGD_NODE: "1"
      LOGD_CLIENT: logd-1:7001
      LOGD_PEER: logd-1:7101
      LOGD_CLUSTER_CERT: /run/secrets/node1.pem
    secrets: [ca.pem, node1.pem]
    volumes: ["logd-1:/var/lib/parley", "./secrets/keys:/run/keys:ro"]

  logd-2:
    <<: *logd
    environment:
      <<: *logd-environment
      LOGD_NODE: "2"
      LOGD_CLIENT: logd-2:7001
      LOGD_PEER: logd-2:7101
      LOGD_CLUSTER_CERT: /run/secrets/node2.pem
    secrets: [ca.pem, node2.pem]
    volumes: ["logd-2:/var/lib/parley", "./secrets/keys:/run/keys:ro"]

  logd-3:
    <<: *logd
    environment:
      <<: *logd-environment
      LOGD_NODE: "3"
      LOGD_CLIENT: logd-3:7001
      LOGD_PEER: logd-3:7101
      LOGD_CLUSTER_CERT: /run/secrets/node3.pem
    secrets: [ca.pem, node3.pem]
    volumes: ["logd-3:/var/lib/parley", "./secrets/keys:/run/keys:ro"]

  chatd-1:
    <<: *chatd
    environment:
      <<: *chatd-environment
      CHATD_OTHER_FRONTEND: ws://localhost:8002/ws
    ports: ["127.0.0.1:8001:8001"]
    volumes: ["chatd-1:/var/cache/parley", "./secrets/keys:/run/keys:ro"]

  chatd-2:
    <<: *chatd
    environment:
      <<: *chatd-environment
      CHATD_OTHER_FRONTEND: ws://localhost:8001/ws
    ports: ["127.0.0.1:8002:8001"]
    volumes: ["chatd-2:/var/cache/parley", "./secrets/keys:/run/keys:ro"]

  # Creates the cluster once, and rebuilds a node that lost its volume. Run `parley` commands here.
  admin:
    <<: *common
    command: [parley, cluster, bootstrap, --watch, --id-file, /var/lib/parley/cluster-id]
    environment: &operator-environment
      PARLEY_NODES: *nodes
      PARLEY_CLUSTER_CA: /run/secrets/ca.pem
      PARLEY_CLUSTER_CERT: /run/secrets/operator.pem
    secrets: [ca.pem, operator.pem]
    volumes: ["admin:/var/lib/parley", "./secrets/keys:/run/keys"]

  # Backs up continuously. Copy ./backups to another machine, or replace the folder with s3://BUCKET/NAME.
  backup:
    <<: *common
    command: [backup-continuous, /var/backups/parley, --key, /run/secrets/backup.key]
    environment:
      <<: *operator-environment
      PARLEY_CONFIG: /tmp/parley.ini
    secrets: [ca.pem, operator.pem, backup.key]
    # Unlike a volume, ./backups survives `docker compose down --volumes`.
    # Temporary files can be too large for /tmp, which is in memory.
    volumes: ["./backups:/var/backups/parley", "backup-tmp:/var/tmp"]

  # Renews the certificates. Only this container sees the authority's key, so it has no network.
  renew:
    <<: *common
    command: [renew, /secrets]
    user: "0:0"
    cap_add: [DAC_OVERRIDE] # The certificates belong to the user parley.
    network_mode: none
    volumes: ["./secrets:/secrets"]

  # Builds the image, fills the folder `secrets`, and creates `backups`. `docker compose up` does not start it.
  secrets:
    image: parley:local
    build:
      context: ../..
      dockerfile: admin/container/Containerfile
    profiles: [setup]
    user: "0:0"
    network_mode: none
    command: [secrets, /secrets]
    volumes: ["./secrets:/secrets", "./backups:/var/backups/parley"]

secrets:
  ca.pem: { file: secrets/ca.pem }
  backup.key: { file: secrets/backup.key }
  node1.pem: { file: secrets/node1.pem }
  node2.pem: { file: secrets/node2.pem }
  node3.pem: { file: secrets/node3.pem }
  front-end.pem: { file: secrets/front-end.pem }
  operator.pem: { file: secrets/operator.pem }

volumes:
  logd-1:
  logd-2:
  logd-3:
  chatd-1:
  chatd-2:
  admin:
  backup-tmp:
