// The part of the Kubernetes API server that serves custom resources, with Kubernetes' own storage, on
// an etcd. It listens on this machine only.
//
// A bearer's token is the name of a folder below -accounts. It has a Role for each namespace, in a file
// of that name, and is read for each request. The token "admin" may do everything.
package main

import (
	"context"
	"flag"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"k8s.io/apiextensions-apiserver/pkg/cmd/server/options"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/request/bearertoken"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/egressselector"

	rbac "k8s.io/api/rbac/v1"
	"sigs.k8s.io/yaml"
)

const admin = "admin"

var (
	port     = flag.Int("port", 0, "where to listen")
	proxy    = flag.Int("proxy", 0, "where to listen as kubectl proxy does, for the account \"kubectl\"")
	etcd     = flag.String("etcd", "", "etcd's URL")
	data     = flag.String("data", "", "a folder for the certificate, which is made at the first start")
	accounts = flag.String("accounts", "", "the folder of the service accounts")
	writes   = flag.Int("writes", 200, "how many writes may run at a time; more are answered with 429")
)

func main() {
	flag.Parse()
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run() error {
	self, err := kubeconfig()
	if err != nil {
		return err
	}
	o := options.NewCustomResourceDefinitionsServerOptions(os.Stdout, os.Stderr)
	o.ServerRunOptions.MaxMutatingRequestsInFlight = *writes
	r := o.RecommendedOptions
	r.Etcd.StorageConfig.Transport.ServerList = []string{*etcd}
	r.Etcd.StorageConfig.Transport.EgressLookup = func(egressselector.NetworkContext) (utilnet.DialFunc, error) {
		return awaitEtcd, nil
	}
	r.SecureServing.BindAddress = net.IPv4(127, 0, 0, 1)
	r.SecureServing.BindPort = *port
	r.SecureServing.ServerCert.CertDirectory = *data
	r.CoreAPI.CoreAPIKubeconfigPath = self
	// These ask a whole cluster's API server.
	r.Authentication = nil
	r.Authorization = nil
	r.Admission = nil
	r.Features.EnablePriorityAndFairness = false
	if err := o.Complete(); err != nil {
		return err
	}
	config, err := o.Config()
	if err != nil {
		return err
	}
	config.GenericConfig.Authentication.Authenticator = bearertoken.New(authenticator.TokenFunc(authenticate))
	config.GenericConfig.Authorization.Authorizer = authorizer.AuthorizerFunc(authorize)
	server, err := config.Complete().New(genericapiserver.NewEmptyDelegate())
	if err != nil {
		return err
	}
	plain, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", *proxy))
	if err != nil {
		return err
	}
	prepared := server.GenericAPIServer.PrepareRun()
	go http.Serve(plain, http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		request.Header.Set("Authorization", "Bearer kubectl")
		prepared.Handler.ServeHTTP(w, request)
	}))
	return prepared.RunWithContext(genericapiserver.SetupSignalContext())
}

// Connects as soon as etcd is back. gRPC's pauses grow with an outage, and a test would take them for the client's.
func awaitEtcd(ctx context.Context, network, address string) (net.Conn, error) {
	for {
		connection, err := new(net.Dialer).DialContext(ctx, network, address)
		if err == nil || ctx.Err() != nil {
			return connection, err
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// The server asks for Services, which it takes from itself: there are none.
func kubeconfig() (string, error) {
	file := filepath.Join(*data, "kubeconfig")
	return file, os.WriteFile(file, fmt.Appendf(nil, `
apiVersion: v1
kind: Config
clusters: [{name: self, cluster: {server: "https://127.0.0.1:%d", insecure-skip-tls-verify: true}}]
contexts: [{name: self, context: {cluster: self, user: self}}]
users: [{name: self, user: {token: %s}}]
current-context: self
`, *port, admin), 0o600)
}

func authenticate(_ context.Context, token string) (*authenticator.Response, bool, error) {
	if token == admin {
		groups := []string{user.SystemPrivilegedGroup}
		return &authenticator.Response{User: &user.DefaultInfo{Name: admin, Groups: groups}}, true, nil
	}
	folders, err := os.ReadDir(*accounts)
	if err != nil {
		return nil, false, err
	}
	known := slices.ContainsFunc(folders, func(folder os.DirEntry) bool { return folder.Name() == token })
	return &authenticator.Response{User: &user.DefaultInfo{Name: token}}, known, nil
}

func authorize(_ context.Context, a authorizer.Attributes) (authorizer.Decision, string, error) {
	// The administrator, and the server itself.
	if slices.Contains(a.GetUser().GetGroups(), user.SystemPrivilegedGroup) {
		return authorizer.DecisionAllow, "", nil
	}
	text, err := os.ReadFile(filepath.Join(*accounts, a.GetUser().GetName(), filepath.Base(a.GetNamespace())))
	if err != nil {
		return authorizer.DecisionDeny, "it has no Role in this namespace", nil
	}
	var role rbac.Role
	if err := yaml.Unmarshal(text, &role); err != nil {
		return authorizer.DecisionDeny, "", err
	}
	if slices.ContainsFunc(role.Rules, func(rule rbac.PolicyRule) bool { return allows(rule, a) }) {
		return authorizer.DecisionAllow, "", nil
	}
	return authorizer.DecisionDeny, "no rule allows it", nil
}

func allows(rule rbac.PolicyRule, a authorizer.Attributes) bool {
	resource := a.GetResource()
	if a.GetSubresource() != "" {
		resource += "/" + a.GetSubresource()
	}
	return slices.Contains(rule.APIGroups, a.GetAPIGroup()) &&
		slices.Contains(rule.Resources, resource) &&
		slices.Contains(rule.Verbs, a.GetVerb()) &&
		(len(rule.ResourceNames) == 0 || slices.Contains(rule.ResourceNames, a.GetName()))
}
