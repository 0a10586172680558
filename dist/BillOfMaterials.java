import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Completes Maven's CycloneDX bill of materials with the programs, images and Java runtime of a distribution, which the build describes in
 * {@code *.control} files with the syntax of Debian's. {@code dist/release} runs it: {@code java BillOfMaterials.java MAVEN_BOM
 * DISTRIBUTION VERSION}. It writes {@code sbom.cdx.json} into the distribution.
 */
final class BillOfMaterials {
    private static final Pattern FIELD = Pattern.compile("(?m)^([\\w-]+): *(.*)$");
    private static final Pattern SOURCE = Pattern.compile("(\\S+)(?: \\((.+)\\))?");
    private static final Pattern COMMON_LICENSE = Pattern.compile("common-licenses/([\\w.-]*\\w)");
    /** Its classes are in Kvorum's module jraft-repacked. */
    private static final String REPACKED = "jraft-core";

    private final Path distribution;
    private final ArrayNode components = JsonMapper.shared().createArrayNode();

    private BillOfMaterials(Path distribution) {
        this.distribution = distribution;
    }

    public static void main(String[] args) throws IOException, NoSuchAlgorithmException {
        var bom = (ObjectNode) JsonMapper.shared().readTree(Path.of(args[0]));
        var content = new BillOfMaterials(Path.of(args[1]));
        content.addLibraries(bom.path("components"));
        content.addPackages();
        // Maven's dependency graph covers only the libraries, and includes some that are needed only to compile.
        bom.remove("dependencies");
        bom.set("components", content.components);
        ObjectNode product = bom.withObject("/metadata/component").retain("version", "licenses");
        product.put("type", "application").put("name", "Kvorum");
        addProperty(product, "kvorum:build", args[2]);
        JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValue(Path.of(args[1], "sbom.cdx.json"), bom);
    }

    private void addLibraries(JsonNode libraries) throws IOException, NoSuchAlgorithmException {
        SortedSet<Path> unlisted = files(distribution.resolve("lib"), ".jar");
        unlisted.remove(distribution.resolve("lib/kvorum.jar"));
        for (JsonNode each : libraries) {
            var library = (ObjectNode) each;
            String group = library.path("group").asString();
            String name = library.path("name").asString();
            String version = library.path("version").asString();
            Matcher classifier =
                    Pattern.compile("classifier=([^&]+)").matcher(library.path("purl").asString());
            String file = "lib/%s.%s-%s%s.jar"
                    .formatted(group, name, version, classifier.find() ? "-" + classifier.group(1) : "");
            boolean isShipped = unlisted.remove(distribution.resolve(file)) || name.equals(REPACKED);
            if (isShipped && !group.equals("io.kvorum")) {
                addSource(
                        library,
                        "https://repo.maven.apache.org/maven2/%s/%s/%s/"
                                .formatted(group.replace('.', '/'), name, version));
                replaceHashes(library, file);
                components.add(library);
            }
        }
        if (!unlisted.isEmpty()) {
            throw new IllegalStateException(
                    "Maven does not list %s; delete dist/target/lib and build again".formatted(unlisted));
        }
    }

    /** Maven's hashes are those of the original jars, which the build repacks. */
    private void replaceHashes(ObjectNode library, String file) throws IOException, NoSuchAlgorithmException {
        library.remove("hashes");
        Path jar = distribution.resolve(file);
        if (Files.exists(jar)) {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(jar));
            library.putArray("hashes")
                    .addObject()
                    .put("alg", "SHA-256")
                    .put("content", HexFormat.of().formatHex(hash));
            addProperty(library, "kvorum:file", file);
        }
    }

    private void addPackages() throws IOException {
        for (Path control : files(distribution, ".control")) {
            Map<String, String> fields = fields(read(control));
            ObjectNode component = components
                    .addObject()
                    .put("type", "libs".equals(fields.get("Section")) ? "library" : "application")
                    .put("bom-ref", distribution.relativize(control).toString())
                    .put("name", fields.get("Package"))
                    .put("version", fields.get("Version"));
            if (fields.containsKey("Purl")) {
                component.put("purl", fields.get("Purl"));
                component.putArray("licenses").addObject().put("expression", fields.get("License"));
                addSource(component, fields.get("Source-Url"));
            } else {
                describeDebianPackage(component, fields, control.resolveSibling(fields.get("Package")));
            }
        }
    }

    private void describeDebianPackage(ObjectNode component, Map<String, String> fields, Path copyright) {
        String name = fields.get("Package");
        String version = fields.get("Version");
        component.put(
                "purl",
                "pkg:deb/debian/%s@%s?arch=%s".formatted(encode(name), encode(version), fields.get("Architecture")));
        var source = SOURCE.matcher(fields.getOrDefault("Source", name))
                .results()
                .findFirst()
                .orElseThrow();
        addSource(
                component,
                "https://snapshot.debian.org/package/%s/%s/"
                        .formatted(
                                encode(source.group(1)), encode(source.group(2) == null ? version : source.group(2))));
        String file = distribution.relativize(copyright).toString();
        ArrayNode licenses = component.putArray("licenses");
        licenseNames(read(copyright), file)
                .forEach(license -> licenses.addObject().putObject("license").put("name", license));
        addProperty(component, "kvorum:license-file", file);
        for (String linked : List.of("Built-Using", "Static-Built-Using")) {
            if (fields.containsKey(linked)) {
                addProperty(component, "kvorum:debian:" + linked, fields.get(linked));
            }
        }
    }

    /** Returns the licences of the source package's files. A licence file in free text yields only those that it refers to. */
    private static SortedSet<String> licenseNames(String copyright, String file) {
        SortedSet<String> names = new TreeSet<>();
        Stream.of(copyright.split("\n\\s*\n"))
                .map(BillOfMaterials::fields)
                .filter(paragraph -> !paragraph.getOrDefault("Files", "debian/").startsWith("debian/"))
                .map(paragraph -> paragraph.getOrDefault("License", ""))
                .filter(license -> !license.isEmpty())
                .forEach(names::add);
        if (names.isEmpty()) {
            COMMON_LICENSE.matcher(copyright).results().forEach(license -> names.add(license.group(1)));
            names.add("see " + file);
        }
        return names;
    }

    private static void addSource(ObjectNode component, String url) {
        component
                .withArrayProperty("externalReferences")
                .addObject()
                .put("type", "source-distribution")
                .put("url", url);
    }

    private static void addProperty(ObjectNode component, String name, String value) {
        component.withArrayProperty("properties").addObject().put("name", name).put("value", value);
    }

    /** Returns the first line of each field. */
    private static Map<String, String> fields(String paragraph) {
        Map<String, String> fields = new HashMap<>();
        FIELD.matcher(paragraph)
                .results()
                .forEach(field -> fields.put(field.group(1), field.group(2).strip()));
        return fields;
    }

    private static SortedSet<Path> files(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return new TreeSet<>(
                    files.filter(file -> file.toString().endsWith(suffix)).toList());
        }
    }

    /** Tolerates the older licence files that are not UTF-8. */
    private static String read(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
