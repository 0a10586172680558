package main

import "slices"

const (
	configMapsPath  = "/api/v1/namespaces/default/configmaps"
	podsPath        = "/api/v1/namespaces/default/pods"
	servicesPath    = "/api/v1/namespaces/default/services"
	slicesPath      = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices"
	claimsPath      = "/api/v1/namespaces/default/persistentvolumeclaims"
	volumesPath     = "/api/v1/persistentvolumes"
	nodesPath       = "/api/v1/nodes"
	deploymentsPath = "/apis/apps/v1/namespaces/default/deployments"
	leasesPath      = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"

	hostnameLabel = "kubernetes.io/hostname"
	zoneLabel     = "topology.kubernetes.io/zone"
	// Selects the pods of one Deployment.
	appLabel = "app"
	// Selects the pods of one load.
	roundLabel = "round"
	// This label and value select the simulated nodes.
	simulatedLabel, simulatedValue = "made", "up"
)

var httpProbe = object{{"", 1, object{{"httpGet", 2, object{{"path", 1, "/"}, {"port", 2, intOrString(80)}}}}}}

// webContainers is the container list of all pods that never run.
var webContainers = field{"containers", 2, []object{{
	{"name", 1, "app"},
	{"image", 2, "nginx"},
	{"ports", 6, []object{{{"containerPort", 3, 80}}}},
	{"env", 7, []object{{{"name", 1, "A"}, {"value", 2, "b"}}}},
	{"resources", 8, object{{"requests", 2, quantities{"cpu": "10m", "memory": "16Mi"}}}},
	{"readinessProbe", 11, httpProbe},
}}}

func metadata(fields ...field) field { return field{"metadata", metadataField, object(fields)} }
func spec(fields ...field) field     { return field{"spec", 2, object(fields)} }
func named(name string) field        { return field{"name", nameField, name} }
func labelled(l stringMap) field     { return field{"labels", 11, l} }

func appSelector(app string) object {
	return object{{"matchLabels", 1, stringMap{appLabel: app}}}
}

func coreManifest(kind string, fields ...field) manifest {
	return manifest{"v1", kind, fields}
}

// simulatedPodSpec returns the spec of a pod that fits only simulated nodes.
func simulatedPodSpec(further ...field) field {
	return spec(slices.Concat(object{webContainers, {"nodeSelector", 7, stringMap{simulatedLabel: simulatedValue}}}, further)...)
}
