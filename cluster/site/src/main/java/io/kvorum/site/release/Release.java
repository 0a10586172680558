package io.kvorum.site.release;

import io.kvorum.files.FileDamage;
import io.kvorum.nodestate.NodeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A version with its checksum files, which each node verifies itself.
 *
 * @param checksums by architecture
 */
public record Release(String version, Map<String, Checksums> checksums) {
    static final List<String> ARCHITECTURES = List.of("amd64", "arm64");

    private static final Path KEY_FILE = NodeFile.RELEASE_KEY.path();
    private static final Pattern NUMBERS =
            Pattern.compile("v(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})[^+]*\\+\\D*(\\d{1,9}).*");

    /** @param signature in base64; empty if the release has none */
    public record Checksums(String text, String signature) {}

    public static String ownArchitecture() {
        return System.getProperty("os.arch", "").equals("aarch64") ? "arm64" : "amd64";
    }

    static String binaryName(String architecture) {
        return architecture.equals("amd64") ? "k3s" : "k3s-" + architecture;
    }

    /** Returns true unless the running version is the same, or has higher numbers. */
    public static boolean isNewer(String version, String running) {
        Matcher wanted = NUMBERS.matcher(version);
        Matcher present = NUMBERS.matcher(running);
        return !version.equals(running)
                && (!wanted.matches() || !present.matches() || Arrays.compare(numbers(wanted), numbers(present)) >= 0);
    }

    /** Returns true if both versions have numbers, and those of the first are lower. */
    public static boolean isOlder(String version, String running) {
        return !version.equals(running) && !isNewer(version, running);
    }

    private static int[] numbers(Matcher version) {
        return IntStream.rangeClosed(1, 4)
                .map(group -> Integer.parseInt(version.group(group)))
                .toArray();
    }

    /** Returns the SHA-256 of the binary. If this host has a release key, even a damaged one, it requires its signature. */
    public String verifiedChecksum(String architecture) throws IOException {
        return verifiedChecksum(architecture, KEY_FILE);
    }

    String verifiedChecksum(String architecture, Path keyFile) throws IOException {
        Checksums found = checksums.get(architecture);
        if (found == null) {
            throw new IOException("%s has no binary for %s".formatted(version, architecture));
        }
        if (!Files.notExists(keyFile, LinkOption.NOFOLLOW_LINKS)) {
            if (!isSigned(found, keyFile)) {
                throw new IOException("%s has no valid signature of the key in %s".formatted(version, keyFile));
            }
            if (!found.text().contains("  kvorum-%s-linux-%s.tar.gz".formatted(version, architecture))) {
                throw new IOException("the signed checksums belong to another version than " + version);
            }
        }
        return Pattern.compile("(?m)^([0-9a-f]{64}) [ *]" + binaryName(architecture) + "$")
                .matcher(found.text())
                .results()
                .map(line -> line.group(1))
                .findFirst()
                .orElseThrow(() -> new IOException(
                        "the checksum file of %s has no entry for %s".formatted(version, binaryName(architecture))));
    }

    private static boolean isSigned(Checksums checksums, Path keyFile) {
        String pem = FileDamage.text(keyFile).orElse("").replaceAll("-----[^-]+-----|\\s", "");
        return Stream.of("EC", "RSA").anyMatch(algorithm -> {
            try {
                Signature signature =
                        Signature.getInstance(algorithm.equals("EC") ? "SHA256withECDSA" : "SHA256withRSA");
                signature.initVerify(KeyFactory.getInstance(algorithm)
                        .generatePublic(
                                new X509EncodedKeySpec(Base64.getDecoder().decode(pem))));
                signature.update(checksums.text().getBytes(StandardCharsets.UTF_8));
                return signature.verify(Base64.getDecoder().decode(checksums.signature()));
            } catch (GeneralSecurityException | IllegalArgumentException _) {
                return false;
            }
        });
    }
}
