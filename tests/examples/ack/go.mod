// The tests read the CRD of Queue from this module. Nothing of it is built or run.
module slipway.dev/tests/ack

go 1.26.0

require github.com/aws-controllers-k8s/sqs-controller v1.10.0
