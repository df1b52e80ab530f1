// Runs External Secrets' controllers for SecretStores and ExternalSecrets, against the cluster in KUBECONFIG.
// Only the fake provider is linked, nothing listens on a port, and there is no leader election.
package main

import (
	"log"
	"time"

	api "github.com/external-secrets/external-secrets/apis/externalsecrets/v1"
	generators "github.com/external-secrets/external-secrets/apis/generators/v1alpha1"
	"github.com/external-secrets/external-secrets/pkg/controllers/externalsecret"
	"github.com/external-secrets/external-secrets/pkg/controllers/externalsecret/esmetrics"
	"github.com/external-secrets/external-secrets/pkg/controllers/metrics"
	"github.com/external-secrets/external-secrets/pkg/controllers/secretstore"
	"github.com/external-secrets/external-secrets/pkg/controllers/secretstore/ssmetrics"
	_ "github.com/external-secrets/external-secrets/pkg/provider/fake"
	"k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

func main() {
	ctrl.SetLogger(zap.New())
	check(api.AddToScheme(scheme.Scheme))
	check(generators.AddToScheme(scheme.Scheme))
	// The controllers count into their metrics, whether or not those are served.
	metrics.SetUpLabelNames(false)
	esmetrics.SetUpMetrics()
	ssmetrics.SetUpMetrics()

	config := ctrl.GetConfigOrDie()
	manager, err := ctrl.NewManager(config, ctrl.Options{Metrics: server.Options{BindAddress: "0"}})
	check(err)
	client := manager.GetClient()
	stores := secretstore.StoreReconciler{Client: client, Log: ctrl.Log, Scheme: scheme.Scheme, RequeueInterval: time.Hour}
	secrets := externalsecret.Reconciler{
		Client: client, SecretClient: client, RestConfig: config,
		Log: ctrl.Log, Scheme: scheme.Scheme, RequeueInterval: time.Hour,
	}
	check(stores.SetupWithManager(manager, controller.Options{}))
	check(secrets.SetupWithManager(manager, controller.Options{}))
	check(manager.Start(ctrl.SetupSignalHandler()))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
