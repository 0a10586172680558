import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Replaces jars by copies whose entries are not compressed. The release then compresses all classes together, to less than half the size.
 * {@code dist/assemble} runs it: {@code java StoreJars.java JAR...}.
 */
final class StoreJars {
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
