# Tests a cluster with the default settings of kubeclient, which Fluentd and GitLab use.
require "kubeclient"
require "timeout"

NAME = "ruby-client"
NAMESPACE = "default"

def expect(found, wanted)
  raise "found #{found.inspect}, wanted #{wanted.inspect}" unless found == wanted
end

context = Kubeclient::Config.read(ENV.fetch("KUBECONFIG")).context
core = Kubeclient::Client.new(context.api_endpoint, "v1", ssl_options: context.ssl_options, auth_options: context.auth_options)
metadata = { name: NAME, namespace: NAMESPACE }

Timeout.timeout(180) do
  core.apply_config_map({ apiVersion: "v1", kind: "ConfigMap", metadata: metadata, data: { a: "1" } }, field_manager: "test")
  expect(core.merge_patch_config_map(NAME, { data: { b: "2" } }, NAMESPACE).data.to_h, { a: "1", b: "2" })
  expect(core.get_config_maps(limit: 1).last?, false)

  container = { name: "c", image: "busybox:1", command: ["sh", "-c", "echo sold; sleep 600"] }
  core.create_pod(Kubeclient::Resource.new(metadata: metadata, spec: { containers: [container] }))
  core.watch_pods(**metadata) { |event| break if event.object.status.phase == "Running" }
  expect(core.watch_pod_log(NAME, NAMESPACE).to_enum.first, "sold")
  core.delete_pod(NAME, NAMESPACE)
end
