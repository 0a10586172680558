package io.kvorum.kubelet.volume;

import io.kvorum.kubelet.linux.Mounts;
import io.kvorum.kubelet.linux.Tmpfs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Records mounts without performing them. */
public final class FakeMounts implements Mounts {
    final Map<Path, Tmpfs> tmpfs = new TreeMap<>();
    /** By target, the resolved source at the time of the mount. */
    final Map<Path, Path> binds = new TreeMap<>();

    /** By target: kind, source and options. */
    final Map<Path, String> shares = new TreeMap<>();

    boolean stuck;

    @Override
    public void mountTmpfs(Path target, Tmpfs options) {
        tmpfs.put(target, options);
    }

    @Override
    public void bind(Path source, Path target, boolean shared) {
        try {
            binds.put(target, source.toRealPath());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void mountLayers(Path target, List<String> options) {
        shares.put(target, "overlay " + options);
    }

    @Override
    public void mountDisk(String kind, Path device, Path target, List<String> options) {
        shares.put(target, "%s %s %s".formatted(kind, device, options));
    }

    @Override
    public void mountShare(String kind, String source, Path target, List<String> options) {
        shares.put(target, "%s %s %s".formatted(kind, source, options));
    }

    @Override
    public List<Path> below(Path directory) {
        return Stream.of(tmpfs, binds, shares)
                .flatMap(each -> each.keySet().stream())
                .filter(target -> target.startsWith(directory))
                .toList();
    }

    @Override
    public void unmount(Path target) {
        if (!stuck) {
            tmpfs.remove(target);
            binds.remove(target);
            shares.remove(target);
        }
    }
}
