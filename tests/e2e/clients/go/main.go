// Tests a cluster with client-go's default settings and reports the checks that fail.
package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/kubernetes/scheme"
	coreclient "k8s.io/client-go/kubernetes/typed/core/v1"
	policyclient "k8s.io/client-go/kubernetes/typed/policy/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/client-go/util/exec"
)

const (
	namespace = "default"
	name      = "go-client"
	deadline  = 60 * time.Second
	poll      = 100 * time.Millisecond
)

// Only the clients of two API groups: the full clientset takes a minute to compile.
type cluster struct {
	config *rest.Config
	core   *coreclient.CoreV1Client
	policy *policyclient.PolicyV1Client
}

func main() {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	config, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, nil).ClientConfig()
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	c := cluster{config, coreclient.NewForConfigOrDie(config), policyclient.NewForConfigOrDie(config)}
	failed := false
	for _, check := range []struct {
		what string
		run  func(context.Context) error
	}{
		{"discovery lists every group", c.discover},
		{"an informer receives add, update and delete events", c.inform},
		{"a pod starts", c.startPod},
		{"exec passes stdin until EOF", c.execute},
		{"a port is forwarded", c.forward},
		{"an eviction fails at once with a PodDisruptionBudget and succeeds without", c.evict},
	} {
		ctx, cancel := context.WithTimeout(context.Background(), deadline)
		if err := check.run(ctx); err != nil {
			fmt.Fprintf(os.Stderr, "failed: %s: %v\n", check.what, err)
			failed = true
		}
		cancel()
	}
	if failed {
		os.Exit(1)
	}
}

func (c cluster) discover(context.Context) error {
	lists, err := discovery.NewDiscoveryClientForConfigOrDie(c.config).ServerPreferredResources()
	if err != nil {
		return err
	}
	for _, list := range lists {
		for _, resource := range list.APIResources {
			if list.GroupVersion == "apps/v1" && resource.Name == "deployments" {
				return nil
			}
		}
	}
	return fmt.Errorf("no deployments among %d groups", len(lists))
}

func (c cluster) inform(ctx context.Context) error {
	seen := make(chan string, 16)
	tell := func(event string, object any) {
		if config, ok := object.(*corev1.ConfigMap); ok && config.Name == name {
			seen <- event + config.Data["open"]
		}
	}
	source := cache.NewListWatchFromClient(c.core.RESTClient(), "configmaps", namespace, fields.Everything())
	informer := cache.NewSharedInformer(source, &corev1.ConfigMap{}, 0)
	if _, err := informer.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc:    func(object any) { tell("+", object) },
		UpdateFunc: func(_, object any) { tell("=", object) },
		DeleteFunc: func(object any) { tell("-", object) },
	}); err != nil {
		return err
	}
	go informer.Run(ctx.Done())
	if !cache.WaitForCacheSync(ctx.Done(), informer.HasSynced) {
		return errors.New("the informer did not sync")
	}
	maps := c.core.ConfigMaps(namespace)
	object := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: name}, Data: map[string]string{"open": "9"}}
	if _, err := maps.Create(ctx, object, metav1.CreateOptions{}); err != nil {
		return err
	}
	patch := []byte(`{"data":{"open":"10"}}`)
	if _, err := maps.Patch(ctx, name, types.StrategicMergePatchType, patch, metav1.PatchOptions{}); err != nil {
		return err
	}
	if err := maps.Delete(ctx, name, metav1.DeleteOptions{}); err != nil {
		return err
	}
	for _, wanted := range []string{"+9", "=10", "-10"} {
		select {
		case event := <-seen:
			if event != wanted {
				return fmt.Errorf("saw %s, wanted %s", event, wanted)
			}
		case <-ctx.Done():
			return fmt.Errorf("never saw %s", wanted)
		}
	}
	return nil
}

func (c cluster) startPod(ctx context.Context) error {
	seconds := int64(1)
	pods := c.core.Pods(namespace)
	_, err := pods.Create(ctx, &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{"app": name}},
		Spec: corev1.PodSpec{
			TerminationGracePeriodSeconds: &seconds,
			Containers: []corev1.Container{
				{Name: "web", Image: "nginx", ImagePullPolicy: corev1.PullIfNotPresent},
			},
		},
	}, metav1.CreateOptions{})
	if err != nil {
		return err
	}
	return wait.PollUntilContextCancel(ctx, poll, true, func(ctx context.Context) (bool, error) {
		pod, err := pods.Get(ctx, name, metav1.GetOptions{})
		if err != nil {
			return false, err
		}
		for _, condition := range pod.Status.Conditions {
			if condition.Type == corev1.PodReady && condition.Status == corev1.ConditionTrue {
				return true, nil
			}
		}
		return false, nil
	})
}

func (c cluster) ofPod(subresource string, options runtime.Object) *rest.Request {
	request := c.core.RESTClient().Post().Namespace(namespace).Resource("pods").Name(name)
	return request.SubResource(subresource).VersionedParams(options, scheme.ParameterCodec)
}

func (c cluster) execute(ctx context.Context) error {
	request := c.ofPod("exec", &corev1.PodExecOptions{
		Command: []string{"sh", "-c", "wc -c; exit 3"}, Stdin: true, Stdout: true, Stderr: true,
	})
	webSocket, err := remotecommand.NewWebSocketExecutor(c.config, http.MethodGet, request.URL().String())
	if err != nil {
		return err
	}
	spdy, err := remotecommand.NewSPDYExecutor(c.config, http.MethodPost, request.URL())
	if err != nil {
		return err
	}
	for protocol, executor := range map[string]remotecommand.Executor{"WebSocket": webSocket, "SPDY": spdy} {
		var output bytes.Buffer
		err := executor.StreamWithContext(ctx, remotecommand.StreamOptions{
			Stdin: bytes.NewReader(make([]byte, 100_000)), Stdout: &output, Stderr: os.Stderr,
		})
		var exit exec.CodeExitError
		if !errors.As(err, &exit) || exit.Code != 3 {
			return fmt.Errorf("over %s: wanted exit code 3, got %v", protocol, err)
		}
		if counted := strings.TrimSpace(output.String()); counted != "100000" {
			return fmt.Errorf("over %s: the command read %q bytes", protocol, counted)
		}
	}
	return nil
}

func (c cluster) forward(ctx context.Context) error {
	url := c.ofPod("portforward", &corev1.PodPortForwardOptions{}).URL()
	dialer, err := portforward.NewSPDYOverWebsocketDialer(url, c.config)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	ready, ended := make(chan struct{}), make(chan error, 1)
	local := []string{"127.0.0.1"}
	forwarder, err := portforward.NewOnAddressesWithContext(ctx, dialer, local, []string{"0:80"}, ready, io.Discard, os.Stderr)
	if err != nil {
		return err
	}
	go func() { ended <- forwarder.ForwardPorts() }()
	select {
	case <-ready:
	case err := <-ended:
		return fmt.Errorf("port forwarding failed: %v", err)
	}
	ports, err := forwarder.GetPorts()
	if err != nil {
		return err
	}
	browser := http.Client{Timeout: deadline, Transport: &http.Transport{DisableKeepAlives: true}}
	for range 2 {
		answer, err := browser.Get(fmt.Sprintf("http://127.0.0.1:%d/", ports[0].Local))
		if err != nil {
			return err
		}
		page, err := io.ReadAll(answer.Body)
		answer.Body.Close()
		if err != nil || !strings.Contains(string(page), "Welcome to nginx") {
			return fmt.Errorf("the page is %q, %v", page, err)
		}
	}
	return nil
}

// client-go automatically retries ten times after a Retry-After header, so a rejection with that header looks like a hang.
func (c cluster) evict(ctx context.Context) error {
	budgets := c.policy.PodDisruptionBudgets(namespace)
	one := intstr.FromInt32(1)
	_, err := budgets.Create(ctx, &policyv1.PodDisruptionBudget{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		Spec: policyv1.PodDisruptionBudgetSpec{
			MinAvailable: &one,
			Selector:     &metav1.LabelSelector{MatchLabels: map[string]string{"app": name}},
		},
	}, metav1.CreateOptions{})
	if err != nil {
		return err
	}
	if err := wait.PollUntilContextCancel(ctx, poll, true, func(ctx context.Context) (bool, error) {
		budget, err := budgets.Get(ctx, name, metav1.GetOptions{})
		return err == nil && budget.Status.CurrentHealthy == 1, err
	}); err != nil {
		return fmt.Errorf("the PodDisruptionBudget did not count its pod: %w", err)
	}
	eviction := &policyv1.Eviction{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: namespace}}
	if err := c.policy.Evictions(namespace).Evict(ctx, eviction); !apierrors.IsTooManyRequests(err) {
		return fmt.Errorf("expected a rejection by the PodDisruptionBudget, got %v", err)
	}
	if err := budgets.Delete(ctx, name, metav1.DeleteOptions{}); err != nil {
		return err
	}
	if err := c.policy.Evictions(namespace).Evict(ctx, eviction); err != nil {
		return err
	}
	return wait.PollUntilContextCancel(ctx, poll, true, func(ctx context.Context) (bool, error) {
		_, err := c.core.Pods(namespace).Get(ctx, name, metav1.GetOptions{})
		if apierrors.IsNotFound(err) {
			return true, nil
		}
		return false, err
	})
}
