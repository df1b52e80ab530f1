// Serves on loopback the webhooks that Kubernetes' end-to-end specs expect to run in a pod of the agnhost image.
//
//	conformance-webhook ADDRESS CERTIFICATE KEY ARGUMENTS-OF-THE-CONTAINER…
package main

import (
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"

	"k8s.io/kubernetes/test/images/agnhost/crd-conversion-webhook/converter"
	admission "k8s.io/kubernetes/test/images/agnhost/webhook"
)

// registerHandlers fills http.DefaultServeMux. The admission command does that and then listens on all interfaces; an
// invalid port makes it panic instead.
func registerHandlers(certificate, key string, args []string) {
	if args[0] == "crd-conversion-webhook" {
		http.HandleFunc("/crdconvert", converter.ServeExampleConvert)
		return
	}
	command := admission.CmdWebhook
	defer func() { _ = recover() }()
	command.FParseErrWhitelist.UnknownFlags = true
	command.SetArgs(append(args[1:], "--port=-1", "--tls-cert-file="+certificate, "--tls-private-key-file="+key))
	log.Fatal(command.Execute())
}

func main() {
	address, certificate, key := os.Args[1], os.Args[2], os.Args[3]
	registerHandlers(certificate, key, os.Args[4:])
	listener, err := net.Listen("tcp", address)
	if err != nil {
		log.Fatal(err)
	}
	go func() { log.Fatal(http.ServeTLS(listener, nil, certificate, key)) }()
	fmt.Println("listening")
	_, _ = io.Copy(io.Discard, os.Stdin) // ends with the parent process
}
