#!/bin/sh
# The image's entry point. Flags go to kv-node, and anything else is a command, such as kv or kv-redis.
case ${1:--} in -*) set -- kv-node "$@" ;; esac
exec "$@"
