// An operator built with controller-runtime. For every object of one kind it keeps a ConfigMap NAME-backup with a copy
// of the object's spec. It connects to the cluster that KUBECONFIG names.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/tools/events"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	metrics "sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

const finalizer = "example.dev/backup"

type reconciler struct {
	client.Client
	kind   schema.GroupVersionKind
	events events.EventRecorder
}

func (r *reconciler) newObject() *unstructured.Unstructured {
	object := &unstructured.Unstructured{}
	object.SetGroupVersionKind(r.kind)
	return object
}

func (r *reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	object := r.newObject()
	if err := r.Get(ctx, request.NamespacedName, object); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if object.GetDeletionTimestamp() != nil {
		return ctrl.Result{}, r.finalize(ctx, object)
	}
	if controllerutil.AddFinalizer(object, finalizer) {
		if err := r.Update(ctx, object); err != nil {
			return ctrl.Result{}, err
		}
	}
	return ctrl.Result{}, r.backUp(ctx, object)
}

func (r *reconciler) backUp(ctx context.Context, object *unstructured.Unstructured) error {
	spec, err := json.Marshal(object.Object["spec"])
	if err != nil {
		return err
	}
	backup := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: object.GetNamespace(), Name: object.GetName() + "-backup"}}
	_, err = controllerutil.CreateOrUpdate(ctx, r.Client, backup, func() error {
		backup.Data = map[string]string{"spec": string(spec)}
		return controllerutil.SetControllerReference(object, backup, r.Scheme())
	})
	return err
}

// finalize records an Event and releases the object. The garbage collector then deletes the ConfigMap.
func (r *reconciler) finalize(ctx context.Context, object *unstructured.Unstructured) error {
	if !controllerutil.RemoveFinalizer(object, finalizer) {
		return nil
	}
	r.events.Eventf(object, nil, corev1.EventTypeNormal, "BackupReleased", "Finalize", "The backup is no longer needed")
	return client.IgnoreNotFound(r.Update(ctx, object))
}

func run(kind schema.GroupVersionKind) error {
	manager, err := ctrl.NewManager(ctrl.GetConfigOrDie(), ctrl.Options{
		Metrics:                       metrics.Options{BindAddress: "0"},
		LeaderElection:                true,
		LeaderElectionID:              "backup-operator",
		LeaderElectionNamespace:       "default",
		LeaderElectionReleaseOnCancel: true,
	})
	if err != nil {
		return err
	}
	r := &reconciler{Client: manager.GetClient(), kind: kind, events: manager.GetEventRecorder("backup-operator")}
	if err := ctrl.NewControllerManagedBy(manager).For(r.newObject()).Owns(&corev1.ConfigMap{}).Complete(r); err != nil {
		return err
	}
	return manager.Start(ctrl.SetupSignalHandler())
}

func main() {
	apiVersion := flag.String("api-version", "apps.cozystack.io/v1alpha1", "API version of the objects to back up")
	kind := flag.String("kind", "Postgres", "kind of the objects to back up")
	flag.Parse()
	ctrl.SetLogger(klog.Background())
	if err := run(schema.FromAPIVersionAndKind(*apiVersion, *kind)); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
