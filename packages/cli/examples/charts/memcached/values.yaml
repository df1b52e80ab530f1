# Number of servers.
replicas: 2
# Megabytes that each server may fill.
memory: 64
# Docker Hub, or a mirror of it.
registry: docker.io
