package io.kvorum.drbd;

import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.VolumeRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Finds the copies on this host whose data may exist nowhere else, without asking a server. Stateless. */
public final class IrreplaceableCopies {
    private IrreplaceableCopies() {}

    /** Returns the names of the volumes whose current copy here is not synchronized with another one right now. */
    public static List<String> in(Path directory) throws IOException {
        Map<Integer, DeviceStatus> devices = DeviceStatus.read();
        return CopyDirectory.in(directory).stream()
                .filter(copy -> copy.load()
                        .map(volume -> isIrreplaceable(volume, copy.id(), devices))
                        .orElse(true))
                .map(CopyDirectory::volume)
                .sorted()
                .toList();
    }

    private static boolean isIrreplaceable(ReplicatedVolume volume, String id, Map<Integer, DeviceStatus> devices) {
        VolumeRecord record = volume.record();
        DeviceStatus device = devices.get(volume.spec().storage().number());
        return record.formatted()
                && record.copy(id)
                        .filter(copy -> copy.isCurrent() || copy.equals(record.owner()))
                        .isPresent()
                && !(record.isRedundant() && device != null && device.state().isSynchronized());
    }
}
