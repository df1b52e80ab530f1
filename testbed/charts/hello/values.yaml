# What the ConfigMap says.
message: hello
# Labels of the ConfigMap. An invalid one makes the release fail.
labels: {}
