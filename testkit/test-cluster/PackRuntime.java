import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Packs a class path into the one jar that kvorum-testkit contains. Merges service files, resolves multi-release jars for this JDK, keeps
 * each library's licence files, and drops signatures, whose verification would delay every start.
 *
 * <p>Usage: {@code java PackRuntime.java BUILD_DIRECTORY CLASS_PATH}
 */
final class PackRuntime {
    private static final Pattern LICENCE = Pattern.compile("(?i)(META-INF/)?[^/]*(licen[cs]e|notice)[^/]*");
    private static final Pattern UNUSED =
            Pattern.compile("module-info\\.class|META-INF/(?!services/).*|.*\\.(proto|java)");
    private static final LocalDateTime ENTRY_TIME = LocalDateTime.of(2026, 1, 1, 0, 0);

    private final SortedMap<String, byte[]> entries = new TreeMap<>();

    public static void main(String[] arguments) throws IOException {
        Path output = Path.of(arguments[0], "packed/io/kvorum/testkit/runtime.jar");
        List<Path> classPath =
                Stream.of(arguments[1].split(File.pathSeparator)).map(Path::of).toList();
        Path checksum = output.resolveSibling("runtime.crc");
        Path stamp = Path.of(arguments[0], "packed.inputs");
        String inputs = fingerprint(classPath);
        if (Files.exists(output)
                && Files.exists(checksum)
                && Files.exists(stamp)
                && Files.readString(stamp).equals(inputs)) {
            return;
        }
        var pack = new PackRuntime();
        for (Path element : classPath) {
            pack.addAll(element);
        }
        pack.write(output);
        var crc = new CRC32C();
        crc.update(Files.readAllBytes(output));
        Files.writeString(checksum, Long.toHexString(crc.getValue()));
        Files.writeString(stamp, inputs);
    }

    private static String fingerprint(List<Path> classPath) throws IOException {
        var text = new StringBuilder();
        for (Path element : classPath) {
            try (Stream<Path> files = Files.walk(element)) {
                long newest = files.mapToLong(file -> file.toFile().lastModified())
                        .max()
                        .orElse(0);
                text.append(element).append(' ').append(newest).append('\n');
            }
        }
        return text.toString();
    }

    private void addAll(Path element) throws IOException {
        if (Files.isDirectory(element)) {
            try (Stream<Path> files = Files.walk(element)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    add(
                            "kvorum",
                            element.relativize(file).toString().replace(File.separatorChar, '/'),
                            Files.readAllBytes(file));
                }
            }
            return;
        }
        String library = element.getFileName().toString().replaceFirst("\\.jar$", "");
        try (var jar = new JarFile(element.toFile(), false, ZipFile.OPEN_READ, Runtime.version())) {
            for (JarEntry entry :
                    jar.versionedStream().filter(each -> !each.isDirectory()).toList()) {
                add(library, entry.getName(), jar.getInputStream(entry).readAllBytes());
            }
        }
    }

    private void add(String library, String name, byte[] content) {
        if (LICENCE.matcher(name).matches()) {
            entries.put("META-INF/licenses/" + library + "/" + name.replace("META-INF/", ""), content);
        } else if (name.startsWith("META-INF/services/")) {
            entries.merge(
                    name,
                    content,
                    (first, second) -> (text(first) + "\n" + text(second)).getBytes(StandardCharsets.UTF_8));
        } else if (!UNUSED.matcher(name).matches()) {
            entries.putIfAbsent(name, content);
        }
    }

    private static String text(byte[] content) {
        return new String(content, StandardCharsets.UTF_8);
    }

    private void write(Path output) throws IOException {
        Path partial = Files.createDirectories(output.getParent()).resolve("runtime.partial");
        try (var zip = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(partial)))) {
            for (Map.Entry<String, byte[]> each : entries.entrySet()) {
                var entry = new ZipEntry(each.getKey());
                entry.setTimeLocal(ENTRY_TIME);
                zip.putNextEntry(entry);
                zip.write(each.getValue());
            }
        }
        Files.move(partial, output, StandardCopyOption.REPLACE_EXISTING);
    }
}
