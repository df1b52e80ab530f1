# Number of servers.
replicas: 2
# Megabytes that each server may fill.
memory: 64
