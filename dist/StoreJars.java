import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Replaces jars by copies whose entries are not compressed. The release then compresses all classes together, to less than half the size.
 * Native libraries that a distribution never loads from a jar are left out.
 * {@code dist/assemble} runs it: {@code java StoreJars.java JAR...}.
 */
final class StoreJars {
    /** Libraries for other systems than Linux on amd64 and arm64, and the one that dist/add-tls-library installs. */
    private static final Pattern UNUSED = Pattern.compile(String.join(
            "|",
            "org/sqlite/native/(?!Linux/(x86_64|aarch64)/).*[^/]",
            "org/lmdbjava/native/.*-(windows|macos)-.*",
            "META-INF/native/libnetty_tcnative_.*"));

    private StoreJars() {}

    public static void main(String[] jars) throws IOException {
        for (String jar : jars) {
            Path copy = Path.of(jar + ".new");
            store(Path.of(jar), copy);
            // The jar may be a hard link, so it must not be changed in place.
            Files.move(copy, Path.of(jar), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private static void store(Path jar, Path copy) throws IOException {
        try (var in = new ZipFile(jar.toFile());
                var out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(copy)))) {
            for (ZipEntry entry : Collections.list(in.entries())) {
                if (UNUSED.matcher(entry.getName()).matches()) {
                    continue;
                }
                var stored = new ZipEntry(entry.getName());
                stored.setMethod(ZipEntry.STORED);
                stored.setTime(entry.getTime());
                stored.setSize(entry.getSize());
                stored.setCrc(entry.getCrc());
                out.putNextEntry(stored);
                in.getInputStream(entry).transferTo(out);
            }
        }
    }
}
