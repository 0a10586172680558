package io.kvorum.e2e.datastore;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Objects as K3s stores them in etcd, encoded as protobuf without Kvorum's code. Stateless. */
final class K3sObjects {
    /** The volume of the shop's claim, and its data directory. */
    static final String VOLUME = "pvc-" + uid("shop", "data");

    static final String VOLUME_DIRECTORY = "/var/lib/rancher/k3s/storage/" + VOLUME + "_shop_data";

    private K3sObjects() {}

    /** The objects by etcd key, in the API server's protobuf format. */
    static Map<String, byte[]> all() {
        Map<String, byte[]> objects = new TreeMap<>();
        for (String name : List.of("default", "kube-system", "shop")) {
            objects.put(
                    "/registry/namespaces/" + name,
                    Wire.object(
                            "v1",
                            "Namespace",
                            new Wire()
                                    .message(1, metadata("", name))
                                    .message(2, new Wire().text(1, "kubernetes"))
                                    .message(3, new Wire().text(1, "Active"))));
        }
        objects.put(
                "/registry/configmaps/shop/prices",
                Wire.object(
                        "v1",
                        "ConfigMap",
                        new Wire()
                                .message(1, metadata("shop", "prices"))
                                .message(2, entry("tea", "3.20 €"))
                                .message(2, entry("coffee", "2.80 €"))));
        objects.put(
                "/registry/secrets/shop/till",
                Wire.object(
                        "v1",
                        "Secret",
                        new Wire()
                                .message(1, metadata("shop", "till"))
                                .message(2, entry("pin", "0042"))
                                .text(3, "Opaque")));
        objects.put(
                "/registry/serviceaccounts/shop/default",
                Wire.object("v1", "ServiceAccount", new Wire().message(1, metadata("shop", "default"))));
        objects.put(
                "/registry/minions/old-server",
                Wire.object(
                        "v1",
                        "Node",
                        new Wire()
                                .message(1, metadata("", "old-server"))
                                .message(2, new Wire().text(1, "10.42.7.0/24"))
                                .message(3, new Wire())));
        objects.put(
                "/registry/deployments/shop/web",
                Wire.object("apps/v1", "Deployment", deployment(metadata("shop", "web"), "web")));
        objects.putAll(storage());
        objects.put(
                "/registry/services/specs/default/kubernetes",
                Wire.object("v1", "Service", service("default", "kubernetes", "10.43.0.1", new Wire())));
        objects.put(
                "/registry/services/specs/shop/web",
                Wire.object(
                        "v1",
                        "Service",
                        service("shop", "web", "10.43.7.7", new Wire().message(2, entry("app", "web")))));
        objects.putAll(ofTheServerItself());
        return objects;
    }

    /** Objects that the server writes: allocations, and K3s's own kinds, which are JSON. */
    private static Map<String, byte[]> ofTheServerItself() {
        Map<String, byte[]> objects = new TreeMap<>();
        Wire allocated =
                new Wire().message(1, metadata("", "")).text(2, "10.43.0.0/16").text(3, "\u0001");
        objects.put("/registry/ranges/serviceips", Wire.object("v1", "RangeAllocation", allocated));
        objects.put(
                "/registry/apiextensions.k8s.io/customresourcedefinitions/addons.k3s.cattle.io",
                json("apiextensions.k8s.io/v1", "CustomResourceDefinition", "", "addons.k3s.cattle.io"));
        objects.put(
                "/registry/k3s.cattle.io/addons/kube-system/coredns",
                json("k3s.cattle.io/v1", "Addon", "kube-system", "coredns"));
        objects.put("compact_rev_key", "1".getBytes(StandardCharsets.UTF_8));
        return objects;
    }

    /** A {@code local-path} claim, its volume on node h1, and the provisioner. */
    private static Map<String, byte[]> storage() {
        Wire size = new Wire().text(1, "storage").message(2, new Wire().text(1, "1Gi"));
        Wire place = new Wire().text(1, "kubernetes.io/hostname").text(2, "In").text(3, "h1");
        Wire node = new Wire().message(1, new Wire().message(1, new Wire().message(1, place)));
        Wire holder = new Wire()
                .text(1, "PersistentVolumeClaim")
                .text(2, "shop")
                .text(3, "data")
                .text(4, uid("shop", "data"))
                .text(5, "v1");
        Wire volume = new Wire()
                .message(
                        1,
                        metadata("", VOLUME)
                                .message(12, entry("pv.kubernetes.io/provisioned-by", "rancher.io/local-path"))
                                .message(12, entry("local.path.provisioner/selected-node", "h1"))
                                .text(14, "kubernetes.io/pv-protection"))
                .message(
                        2,
                        new Wire()
                                .message(1, size)
                                .message(2, new Wire().message(20, new Wire().text(1, VOLUME_DIRECTORY)))
                                .text(3, "ReadWriteOnce")
                                .message(4, holder)
                                .text(5, "Delete")
                                .text(6, "local-path")
                                .text(8, "Filesystem")
                                .message(9, node))
                .message(3, new Wire().text(1, "Bound"));
        Wire claim = new Wire()
                .message(
                        1,
                        metadata("shop", "data")
                                .message(12, entry("pv.kubernetes.io/bind-completed", "yes"))
                                .message(12, entry("pv.kubernetes.io/bound-by-controller", "yes"))
                                .message(12, entry("volume.kubernetes.io/selected-node", "h1"))
                                .text(14, "kubernetes.io/pvc-protection"))
                .message(
                        2,
                        new Wire()
                                .text(1, "ReadWriteOnce")
                                .message(2, new Wire().message(2, size))
                                .text(3, VOLUME)
                                .text(5, "local-path")
                                .text(6, "Filesystem"))
                .message(3, new Wire().text(1, "Bound").text(2, "ReadWriteOnce").message(3, size));
        Wire storageClass = new Wire()
                .message(
                        1,
                        metadata("", "local-path")
                                .message(12, entry("storageclass.kubernetes.io/is-default-class", "true")))
                .text(2, "rancher.io/local-path")
                .text(4, "Delete")
                .text(7, "WaitForFirstConsumer");
        Wire provisioner = metadata("kube-system", "local-path-provisioner")
                .message(12, entry("objectset.rio.cattle.io/owner-name", "local-storage"));
        return Map.of(
                "/registry/persistentvolumes/" + VOLUME,
                Wire.object("v1", "PersistentVolume", volume),
                "/registry/persistentvolumeclaims/shop/data",
                Wire.object("v1", "PersistentVolumeClaim", claim),
                "/registry/storageclasses/local-path",
                Wire.object("storage.k8s.io/v1", "StorageClass", storageClass),
                "/registry/deployments/kube-system/local-path-provisioner",
                Wire.object("apps/v1", "Deployment", deployment(provisioner, "provisioner")));
    }

    /** The lease that announces an API server at the address. */
    static byte[] apiServerLease(String address) {
        Wire subset = new Wire().message(1, new Wire().text(1, address));
        return Wire.object(
                "v1", "Endpoints", new Wire().message(1, metadata("", address)).message(2, subset));
    }

    private static byte[] json(String version, String kind, String namespace, String name) {
        return "{\"apiVersion\":\"%s\",\"kind\":\"%s\",\"metadata\":{\"name\":\"%s\",\"namespace\":\"%s\",\"uid\":\"%s\"}}\n"
                .formatted(version, kind, name, namespace, "00000000-0000-4000-8000-000000000001")
                .getBytes(StandardCharsets.UTF_8);
    }

    private static Wire service(String namespace, String name, String address, Wire spec) {
        Wire ports = new Wire()
                .text(1, "http")
                .text(2, "TCP")
                .number(3, 443)
                .message(4, new Wire().number(1, 0).number(2, 6443).text(3, ""))
                .number(5, 0);
        spec.message(1, ports)
                .text(3, address)
                .text(4, "ClusterIP")
                .text(7, "None")
                .text(17, "SingleStack")
                .text(18, address)
                .text(19, "IPv4")
                .text(22, "Cluster");
        return new Wire().message(1, metadata(namespace, name)).message(2, spec).message(3, new Wire());
    }

    /** The one of the shop keeps its data in the claim there. */
    private static Wire deployment(Wire metadata, String app) {
        Wire label = entry("app", app);
        Wire container = new Wire()
                .text(1, app)
                .text(2, "nginx")
                .text(14, "IfNotPresent")
                .text(20, "File")
                .text(13, "/dev/termination-log");
        var pod = new Wire();
        if (app.equals("web")) {
            Wire claimed = new Wire().message(10, new Wire().text(1, "data"));
            pod.message(1, new Wire().text(1, "data").message(2, claimed));
            container.message(9, new Wire().text(1, "data").text(3, "/data"));
        }
        pod.message(2, container)
                .text(3, "Always")
                .number(4, 30)
                .text(6, "ClusterFirst")
                .text(19, "default-scheduler");
        Wire template = new Wire().message(1, new Wire().message(11, label)).message(2, pod);
        return new Wire()
                .message(1, metadata)
                .message(
                        2,
                        new Wire()
                                .number(1, 1)
                                .message(2, new Wire().message(1, label))
                                .message(3, template))
                .message(3, new Wire());
    }

    private static String uid(String namespace, String name) {
        return "00000000-0000-4000-8000-%012x".formatted((namespace + "/" + name).hashCode() & 0xffffffffL);
    }

    private static Wire metadata(String namespace, String name) {
        return new Wire()
                .text(1, name)
                .text(2, "")
                .text(3, namespace)
                .text(4, "")
                .text(5, uid(namespace, name))
                .text(6, "")
                .number(7, 1)
                .message(8, new Wire().number(1, 1_767_225_600).number(2, 0));
    }

    private static Wire entry(String key, String value) {
        return new Wire().text(1, key).text(2, value);
    }

    /** Builder of a protobuf message. */
    private static final class Wire {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        /** Adds the magic number and the envelope of a stored object. */
        static byte[] object(String version, String kind, Wire content) {
            var whole = new ByteArrayOutputStream();
            whole.writeBytes(new byte[] {'k', '8', 's', 0});
            whole.writeBytes(new Wire()
                    .message(1, new Wire().text(1, version).text(2, kind))
                    .message(2, content)
                    .text(3, "")
                    .text(4, "")
                    .bytes
                    .toByteArray());
            return whole.toByteArray();
        }

        Wire number(int field, long value) {
            varint((long) field << 3);
            varint(value);
            return this;
        }

        Wire text(int field, String value) {
            return bytes(field, value.getBytes(StandardCharsets.UTF_8));
        }

        Wire message(int field, Wire value) {
            return bytes(field, value.bytes.toByteArray());
        }

        private Wire bytes(int field, byte[] value) {
            varint(((long) field << 3) | 2);
            varint(value.length);
            bytes.writeBytes(value);
            return this;
        }

        private void varint(long value) {
            long left = value;
            while ((left & ~0x7fL) != 0) {
                bytes.write((int) ((left & 0x7f) | 0x80));
                left >>>= 7;
            }
            bytes.write((int) left);
        }
    }
}
