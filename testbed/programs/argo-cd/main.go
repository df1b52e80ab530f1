// Runs the part of Argo CD that the first argument names: its application controller or its repo server.
// Argo CD's own main also links its API server, its notifications and its command line, which no test needs.
package main

import (
	"os"

	controller "github.com/argoproj/argo-cd/v3/cmd/argocd-application-controller/commands"
	repositories "github.com/argoproj/argo-cd/v3/cmd/argocd-repo-server/commands"
	"github.com/spf13/cobra"
)

func main() {
	parts := &cobra.Command{Use: "argo-cd"}
	parts.AddCommand(controller.NewCommand(), repositories.NewCommand())
	if parts.Execute() != nil {
		os.Exit(1)
	}
}
