package io.kvorum.kubelet.devices;

import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.kvorum.cri.runtime.ContainerConfig;
import io.kvorum.cri.runtime.Device;
import io.kvorum.cri.runtime.KeyValue;
import io.kvorum.cri.runtime.Mount;
import io.kvorum.kubelet.devices.DeviceAllocations.Holder;
import io.kvorum.kubelet.plugin.WireMessage;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The devices allocated to one container. Immutable.
 *
 * @param ids by resource
 * @param access the container settings that the plugins require
 */
public record AllocatedDevices(
        String podUid, String container, SortedMap<String, List<String>> ids, List<WireMessage> access) {
    /** The CRI annotation from which the kubelet restores allocations after a restart. */
    private static final String ANNOTATION = "kvorum.io/devices";

    private static final JsonMapper JSON = new JsonMapper();
    /** The field number in {@code ContainerConfig}. Runtimes without CDI support ignore it. */
    private static final int CDI_DEVICES = 17;

    public AllocatedDevices {
        ids = Collections.unmodifiableSortedMap(new TreeMap<>(ids));
        access = List.copyOf(access);
    }

    /** Adds the devices to the container's configuration. The container's own environment variables override those of plugins. */
    public ContainerConfig addTo(ContainerConfig config) {
        if (ids.isEmpty()) {
            return config;
        }
        ContainerConfig.Builder complete = config.toBuilder().putAnnotations(ANNOTATION, note());
        Set<String> own = config.getEnvsList().stream().map(KeyValue::getKey).collect(Collectors.toSet());
        for (WireMessage each : access) {
            each.map(1).forEach((key, value) -> {
                if (own.add(key)) {
                    complete.addEnvs(KeyValue.newBuilder().setKey(key).setValue(value));
                }
            });
            each.messages(2).forEach(mount -> complete.addMounts(mount(mount)));
            each.messages(3).forEach(device -> complete.addDevices(device(device)));
            complete.putAllAnnotations(each.map(4));
            each.messages(5).forEach(device -> addByName(complete, device));
        }
        return complete.build();
    }

    private static Mount mount(WireMessage mount) {
        return Mount.newBuilder()
                .setContainerPath(mount.text(1))
                .setHostPath(mount.text(2))
                .setReadonly(mount.flag(3))
                .build();
    }

    private static Device device(WireMessage device) {
        return Device.newBuilder()
                .setContainerPath(device.text(1))
                .setHostPath(device.text(2))
                .setPermissions(device.text(3))
                .build();
    }

    /** Adds a device by its CDI name. */
    private static void addByName(ContainerConfig.Builder config, WireMessage device) {
        Field more = Field.newBuilder()
                .addLengthDelimited(device.fields().toByteString())
                .build();
        config.setUnknownFields(UnknownFieldSet.newBuilder(config.getUnknownFields())
                .mergeField(CDI_DEVICES, more)
                .build());
    }

    private String note() {
        ObjectNode note = JSON.createObjectNode().put("pod", podUid).put("container", container);
        ObjectNode devices = note.putObject("devices");
        ids.forEach((resource, each) -> each.forEach(devices.withArray(resource)::add));
        return note.toString();
    }

    /** Reads the allocations from the annotations of an existing container. */
    static Map<Holder, List<String>> noted(Map<String, String> annotations) {
        Map<Holder, List<String>> held = new TreeMap<>();
        String text = annotations.get(ANNOTATION);
        if (text != null) {
            JsonNode note = JSON.readTree(text);
            note.path("devices").forEachEntry((resource, devices) -> {
                var holder = new Holder(
                        note.path("pod").asString(), note.path("container").asString(), resource);
                held.put(holder, devices.valueStream().map(JsonNode::asString).toList());
            });
        }
        return held;
    }
}
