# The config of the kinds in staging. Each kind takes the keys that it declares.
databaseMemory: 256Mi
