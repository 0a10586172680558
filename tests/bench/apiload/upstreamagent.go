package main

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"time"
)

const (
	signingRequestsPath = "/apis/certificates.k8s.io/v1/certificatesigningrequests"
	signingPollInterval = 50 * time.Millisecond
)

// upstreamAgents get their certificates through CertificateSigningRequests, and have the watches of a kubelet, kube-proxy and flannel.
type upstreamAgents struct{ admin *client }

func (u upstreamAgents) join(number int) (kubelet, proxy tls.Certificate, err error) {
	node := nodeName(number)
	if kubelet, err = certify("system:node:"+node, "system:nodes", u.signer(node+"-kubelet")); err == nil {
		proxy, err = certify("system:kube-proxy", "", u.signer(node+"-proxy"))
	}
	return
}

func (u upstreamAgents) signer(name string) func(csr []byte) ([]byte, error) {
	return func(csr []byte) ([]byte, error) {
		ctx, cancel := context.WithTimeout(context.Background(), preparationTimeout)
		defer cancel()
		body, err := json.Marshal(map[string]any{"metadata": map[string]string{"name": name}, "spec": map[string]any{
			"request":    pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: csr}),
			"signerName": "kubernetes.io/kube-apiserver-client", "usages": []string{"digital signature", "client auth"},
		}})
		path := signingRequestsPath + "/" + name
		if err != nil || !u.admin.post(0, signingRequestsPath, body) ||
			!u.admin.patch(0, path+"/approval", `{"status":{"conditions":[{"type":"Approved","status":"True"}]}}`) {
			return nil, fmt.Errorf("failed to request the certificate %s", name)
		}
		var signed struct{ Status struct{ Certificate []byte } }
		for err == nil && signed.Status.Certificate == nil {
			time.Sleep(signingPollInterval)
			err = u.admin.decode(ctx, request{method: http.MethodGet, path: path}, &signed)
		}
		return signed.Status.Certificate, err
	}
}

func (upstreamAgents) watches(node string) []collection {
	own := nodesPath + "?fieldSelector=metadata.name%3D" + node
	var all []collection
	add := func(asProxy bool, paths ...string) {
		for _, path := range paths {
			all = append(all, collection{path: path, asProxy: asProxy, encoding: encodings["protobuf"], listsFromCache: true})
		}
	}
	add(false, configMapsPath+"?fieldSelector=metadata.name%3D"+rootCAName)
	add(false, own, "/api/v1/services", "/apis/storage.k8s.io/v1/csidrivers", "/apis/node.k8s.io/v1/runtimeclasses")
	add(true, own, nodesPath, "/api/v1/services", "/apis/discovery.k8s.io/v1/endpointslices", "/apis/networking.k8s.io/v1/servicecidrs")
	return all
}

func (upstreamAgents) keepConnections(context.Context, *agent) {}
