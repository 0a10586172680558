"""LimitRanges, ResourceQuotas, priorities, service accounts and namespaces at admission."""
from workloads.callers import attempt, brief, send
from workloads.cluster import MERGE, STRATEGIC, at, parse
from workloads.machinery import idle_pod
from workloads.runner import scenario


def limit_range(c, limits):
    c.create({"kind": "LimitRange", "metadata": {"name": "one"}, "spec": {"limits": parse(limits)}})


def quota(c, hard, name="one", **spec):
    c.create({"kind": "ResourceQuota", "metadata": {"name": name}, "spec": {"hard": parse(hard), **spec}})
    c.wait_for("ResourceQuota", name, lambda thing: len(at(thing, "status.used", {})) == len(parse(hard)))


def used(c):
    return c.get("ResourceQuota", "one")["status"]["used"]


def claim(name, size, storage_class=""):
    return {"kind": "PersistentVolumeClaim", "metadata": {"name": name},
            "spec": {"accessModes": ["ReadWriteOnce"], "storageClassName": storage_class, "resources": {"requests": {"storage": size}}}}


def first_rejection(c, thing):
    c.until(lambda: not attempt(c, thing).ok)
    return brief(attempt(c, thing))


@scenario
def limits_of_a_whole_pod(c):
    limit_range(c, "[{type: Pod, max: {cpu: '1'}, min: {memory: 10Mi}}]")
    c.observe("nothing set", first_rejection(c, idle_pod("one")))
    one = {"image": "a", "resources": {"limits": {"cpu": "600m", "memory": "6Mi"}}}
    c.observe("sum", brief(attempt(c, idle_pod("one", containers=[{"name": "a", **one}, {"name": "b", **one}]))))
    c.observe("init container", brief(attempt(c, idle_pod("one", containers=[{"name": "a", **one}], initContainers=[{"name": "b", **one}]))))
    c.observe("sidecar", brief(attempt(c, idle_pod("one", containers=[{"name": "a", **one}], initContainers=[{"name": "b", "restartPolicy": "Always", **one}]))))


@scenario
def limit_to_request_ratio(c):
    limit_range(c, "[{type: Container, maxLimitRequestRatio: {cpu: '2'}}]")
    c.observe("nothing set", first_rejection(c, idle_pod("one")))
    for resources in ("requests: {cpu: 1}", "{requests: {cpu: 300m}, limits: {cpu: 1}}", "{requests: {cpu: 500m}, limits: {cpu: 1}}"):
        c.observe(resources, brief(attempt(c, idle_pod("one", resources))))
    c.observe("same violation twice", brief(attempt(c, idle_pod("one", containers=[{"name": "a", "image": "a"}, {"name": "b", "image": "a"}]))))


@scenario
def default_limit_below_the_request(c):
    limit_range(c, "[{type: Container, default: {cpu: 500m, memory: 1Gi}, defaultRequest: {cpu: 100m}}]")
    c.observe("rejected", first_rejection(c, idle_pod("one", "requests: {cpu: 700m}")))
    made = attempt(c, idle_pod("one", "limits: {cpu: 200m}", initContainers=[{"name": "i", "image": "a"}])).body
    c.observe("defaults", [at(made, path) for path in ("metadata.annotations", "spec.containers.0.resources", "spec.initContainers.0.resources", "status.qosClass")])


@scenario
def limits_of_claims(c):
    c.create(claim("earlier", "5Gi"))
    limit_range(c, "[{type: PersistentVolumeClaim, min: {storage: 1Gi}, max: {storage: 2Gi}}]")
    c.observe("large", first_rejection(c, claim("one", "3Gi")))
    c.observe("small", brief(attempt(c, claim("one", "1Mi"))))


@scenario
def quota_requires_resources(c):
    quota(c, "{requests.cpu: '1', limits.memory: 1Gi, requests.ephemeral-storage: 1Gi}")
    c.observe("nothing set", first_rejection(c, idle_pod("one", initContainers=[{"name": "i", "image": "a"}])))
    c.observe("two exceeded", brief(attempt(c, idle_pod("one", "limits: {cpu: 2, memory: 2Gi}"))))
    c.observe("dry run", [brief(attempt(c, idle_pod("one", "limits: {cpu: 1, memory: 1Gi}"))), used(c)])


@scenario
def quota_by_storage_class(c):
    quota(c, "{gold.storageclass.storage.k8s.io/requests.storage: 2Gi, gold.storageclass.storage.k8s.io/persistentvolumeclaims: '2', requests.storage: 5Gi}")
    c.create(claim("a", "1500Mi", "gold"))
    c.create(claim("b", "1Gi", "silver"))
    c.observe("class exceeded", first_rejection(c, claim("c", "1Gi", "gold")))
    c.observe("other class", brief(attempt(c, claim("c", "1Gi", "silver"))))
    c.observe("used", c.wait_for("ResourceQuota", "one", lambda thing: thing["status"]["used"]["requests.storage"] == "2524Mi")["status"]["used"])


@scenario
def quota_by_priority_class(c):
    c.create({"kind": "PriorityClass", "metadata": {"name": c.namespace}, "value": 5})
    quota(c, "pods: '0'", scopeSelector={"matchExpressions": [{"scopeName": "PriorityClass", "operator": "In", "values": [c.namespace]}]})
    c.until(lambda: "quota" in at(attempt(c, idle_pod("one", priorityClassName=c.namespace)).body, "message", ""))
    c.observe("in the class", brief(attempt(c, idle_pod("one", priorityClassName=c.namespace))))
    c.observe("without a class", brief(attempt(c, idle_pod("one"))))


@scenario
def quota_of_cross_namespace_affinity(c):
    quota(c, "pods: '0'", scopeSelector={"matchExpressions": [{"scopeName": "CrossNamespacePodAffinity", "operator": "Exists"}]})

    def avoiding(**term):
        return idle_pod("one", affinity={"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [{"topologyKey": "zone", **term}]}})
    c.observe("named namespace", first_rejection(c, avoiding(namespaces=["other"])))
    c.observe("selector", brief(attempt(c, avoiding(namespaceSelector={}))))
    c.observe("own namespace", brief(attempt(c, avoiding())))


@scenario
def quota_of_extended_resources_and_overhead(c):
    c.create({"kind": "RuntimeClass", "metadata": {"name": c.namespace}, "handler": "a", "overhead": {"podFixed": {"cpu": "600m"}}})
    quota(c, "{requests.example.com/gpu: '1', hugepages-2Mi: 2Mi, cpu: '1'}")
    c.observe("extended", first_rejection(c, idle_pod("one", "limits: {cpu: 1, example.com/gpu: 2}")))
    c.observe("huge pages", brief(attempt(c, idle_pod("one", "limits: {cpu: 1, hugepages-2Mi: 4Mi}"))))
    c.observe("overhead", brief(attempt(c, idle_pod("one", "requests: {cpu: 500m}", runtimeClassName=c.namespace))))


@scenario
def quota_on_a_change_of_service_type(c):
    quota(c, "{services.nodeports: '1', services: '1'}")
    c.create("{kind: Service, metadata: {name: one}, spec: {ports: [{name: a, port: 1}, {name: b, port: 2}]}}")
    c.observe("two node ports", brief(send(c, "PATCH", "Service", "one", "spec: {type: NodePort}", form=MERGE)))
    c.observe("none allocated", brief(send(c, "PATCH", "Service", "one", "spec: {type: LoadBalancer, loadBalancerClass: a.b/c, allocateLoadBalancerNodePorts: false}",
                                           form=MERGE)))


@scenario
def quota_on_resize(c):
    quota(c, "requests.cpu: '1'")
    c.create(idle_pod("one", "requests: {cpu: 500m}"))
    c.wait_for("ResourceQuota", "one", lambda thing: thing["status"]["used"]["requests.cpu"] == "500m")
    for cpu in ("2", "800m"):
        patch = {"spec": {"containers": [{"name": "c", "resources": {"requests": {"cpu": cpu}}}]}}
        c.observe(cpu, brief(send(c, "PATCH", "Pod", "one", patch, subresource="resize", form=STRATEGIC)))
    c.observe("used", c.wait_for("ResourceQuota", "one", lambda thing: thing["status"]["used"]["requests.cpu"] == "800m", 15)["status"]["used"])


@scenario
def quota_below_the_usage(c):
    c.create(idle_pod("a"))
    c.create(idle_pod("b"))
    quota(c, "pods: '1'")
    c.wait_for("ResourceQuota", "one", lambda thing: thing["status"]["used"]["pods"] == "2")
    c.observe("create", first_rejection(c, idle_pod("c")))
    c.observe("update", brief(send(c, "PATCH", "Pod", "a", "metadata: {labels: {a: b}}", form=MERGE)))
    c.observe("existing name", brief(c.try_create(idle_pod("a"))))


@scenario
def priority_is_resolved(c):
    c.create({"kind": "PriorityClass", "metadata": {"name": c.namespace}, "value": -5, "preemptionPolicy": "Never"})
    made = c.until(lambda: at(attempt(c, idle_pod("one", priorityClassName=c.namespace)).body, "spec"))
    c.observe("resolved", [made["priority"], made["preemptionPolicy"]])
    c.observe("own number", brief(attempt(c, idle_pod("one", priorityClassName=c.namespace, priority=1))))
    c.observe("own policy", brief(attempt(c, idle_pod("one", preemptionPolicy="Never"))))
    generated = idle_pod("", priorityClassName="none", metadata={"generateName": "web-"})
    c.observe("unknown class, generated name", brief(attempt(c, generated)))


@scenario
def account_supplies_pull_secrets(c):
    c.create("{kind: ServiceAccount, metadata: {name: a}, imagePullSecrets: [{name: registry}]}")
    c.observe("inherited", c.until(lambda: at(attempt(c, idle_pod("one", serviceAccountName="a")).body, "spec.imagePullSecrets")))
    c.observe("own", at(attempt(c, idle_pod("one", serviceAccountName="a", imagePullSecrets=[{"name": "own"}])).body, "spec.imagePullSecrets"))
    c.observe("unknown account", brief(attempt(c, idle_pod("one", serviceAccountName="none"))))


@scenario
def account_restricts_secrets(c):
    c.create("""{kind: ServiceAccount, metadata: {name: a, annotations: {kubernetes.io/enforce-mountable-secrets: 'true'}},
                 secrets: [{name: listed}], imagePullSecrets: [{name: registry}]}""")
    c.until(lambda: attempt(c, idle_pod("one", serviceAccountName="a")).ok)
    variable = "env: [{name: V, valueFrom: {secretKeyRef: {name: other, key: k}}}]"
    for spec in ("volumes: [{name: v, secret: {secretName: listed}}]", "volumes: [{name: v, secret: {secretName: other}}]", "imagePullSecrets: [{name: other}]",
                 "containers: [{name: c, image: a, " + variable + "}]", "initContainers: [{name: i, image: a, " + variable + "}]",
                 "containers: [{name: c, image: a, envFrom: [{secretRef: {name: other}}]}]", "initContainers: [{name: i, image: a, envFrom: [{secretRef: {name: other}}]}]"):
        c.observe(spec, brief(attempt(c, idle_pod("one", serviceAccountName="a", **parse(spec)))))
    c.create(idle_pod("one", serviceAccountName="a"))
    for fields in (variable, "envFrom: [{secretRef: {name: other}}]"):
        patch = "spec: {ephemeralContainers: [{name: d, image: d, " + fields + "}]}"
        c.observe("debugger with " + fields, brief(send(c, "PATCH", "Pod", "one", patch, subresource="ephemeralcontainers", query="dryRun=All", form=STRATEGIC)))


@scenario
def terminating_namespace(c):
    c.create("{kind: ConfigMap, metadata: {name: held, finalizers: [example.com/hold]}}")
    c.afterwards(lambda: send(c, "PATCH", "ConfigMap", "held", "metadata: {finalizers: null}", form=MERGE))
    c.delete("Namespace", c.namespace)
    c.until(lambda: not attempt(c, "{kind: Secret, metadata: {name: one}}").ok)
    c.observe("create", attempt(c, "{kind: Secret, metadata: {name: one}}").body)
    c.observe("update", brief(send(c, "PATCH", "ConfigMap", "held", "data: {a: b}", form=MERGE)))
    c.observe("review", c.try_create({"kind": "LocalSubjectAccessReview", "spec": {"user": "a", "resourceAttributes": {"namespace": c.namespace}}}).code)
    c.observe("delete again", brief(c.delete("Namespace", c.namespace)))
