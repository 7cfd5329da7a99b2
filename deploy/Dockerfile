# Build it in the root of a clone: docker build -f deploy/Dockerfile -t kv:0.18.0 .

FROM node:26-bookworm AS build
WORKDIR /src
COPY . .
RUN npm pack --silent
WORKDIR /opt/kv
RUN npm install --no-audit --no-fund /src/kv-0.18.0.tgz

FROM node:26-bookworm-slim
COPY --from=build /opt/kv /opt/kv
COPY deploy/entrypoint.sh deploy/health-check.mjs /opt/kv/
COPY deploy/kv-backup /usr/local/bin/
# The scripts may come from a clone that only its owner can read. A new volume takes its owner from /data.
RUN chmod 755 /opt/kv/entrypoint.sh /opt/kv/health-check.mjs /usr/local/bin/kv-backup && install -d -o 1000 -g 1000 /data
# This is the user "node" of the base image. Kubernetes needs a number to verify that it is not root.
USER 1000:1000
VOLUME /data

ENV PATH=/opt/kv/node_modules/.bin:$PATH
ENV KV_HOST=0.0.0.0
ENV KV_REDIS_HOST=0.0.0.0
ENV KV_DATA_DIR=/data/kv
# `kv import` copies a backup from a pipe to this directory. /tmp is read-only in a hardened container, or takes its memory.
ENV TMPDIR=/data
# The health check uses this port. It stays on the container's loopback unless KV_HTTP_HOST is set.
ENV KV_HTTP_PORT=8051
EXPOSE 50051 8051 6379

# A node reads all its data before it answers, which takes a while for a large store.
HEALTHCHECK --interval=10s --timeout=5s --start-period=5m CMD ["node", "/opt/kv/health-check.mjs"]

# The script replaces itself with the command, which is then process 1 and gets the signal.
STOPSIGNAL SIGTERM
ENTRYPOINT ["/opt/kv/entrypoint.sh"]
