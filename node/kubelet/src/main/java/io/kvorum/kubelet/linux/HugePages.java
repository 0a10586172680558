package io.kvorum.kubelet.linux;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the host's preallocated huge pages. Stateless. */
public final class HugePages {
    /** The prefix of huge page resource names, before the page size. */
    public static final String RESOURCE = "hugepages-";

    private static final Logger LOG = LoggerFactory.getLogger(HugePages.class);
    private static final Path OF_KERNEL = Path.of("/sys/kernel/mm/hugepages");
    private static final Pattern DIRECTORY = Pattern.compile("hugepages-([0-9]+)kB");
    private static final List<String> UNITS = List.of("Ki", "Mi", "Gi", "Ti");

    private HugePages() {}

    /** The total KiB by resource name, such as {@code hugepages-2Mi}; 0 for a supported size without pages. */
    public static SortedMap<String, Long> kibibytes() {
        return kibibytes(OF_KERNEL);
    }

    static SortedMap<String, Long> kibibytes(Path directory) {
        SortedMap<String, Long> all = new TreeMap<>();
        if (!Files.isDirectory(directory)) {
            return all;
        }
        try (Stream<Path> sizes = Files.list(directory)) {
            for (Path size : sizes.toList()) {
                Matcher name = DIRECTORY.matcher(size.getFileName().toString());
                if (name.matches()) {
                    long page = Long.parseLong(name.group(1));
                    String count = Files.readString(size.resolve("nr_hugepages"));
                    all.put(RESOURCE + text(page), page * Long.parseLong(count.strip()));
                }
            }
        } catch (IOException failure) {
            LOG.atDebug().setCause(failure).log("failed to read the number of huge pages");
        }
        return all;
    }

    /** The kernel's name of a resource's page size: {@code 2MB} for {@code hugepages-2Mi}. */
    public static String kernelSize(String resource) {
        return resource.substring(RESOURCE.length()).replace('i', 'B');
    }

    /** Formats as a Kubernetes quantity: 2048 is {@code 2Mi}. */
    public static String text(long kibibytes) {
        int unit = 0;
        long amount = kibibytes;
        while (amount > 0 && amount % 1024 == 0 && unit < UNITS.size() - 1) {
            amount /= 1024;
            unit++;
        }
        return amount == 0 ? "0" : amount + UNITS.get(unit);
    }
}
