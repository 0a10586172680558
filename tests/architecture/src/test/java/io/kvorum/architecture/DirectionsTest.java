package io.kvorum.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Enforces the dependency directions between modules and layers that docs/ARCHITECTURE.md shows. */
class DirectionsTest {
    private static final String ROOT_PACKAGE = "io.kvorum.";

    /** Each module and the modules that it may use. A module that is not listed fails the test. */
    private static final Map<String, Set<String>> MAY_USE = directions();

    /** The top-level directories, from the lowest layer up. */
    private static final List<String> LAYERS =
            List.of("base", "store", "api", "client", "control", "node", "addons", "cluster", "app", "testkit");

    private static final Pattern MODULE = Pattern.compile("<module>(\\w+)(?:/([\\w-]+))?</module>");

    private static JavaClasses product;

    private static Map<String, Set<String>> directions() {
        Map<String, Set<String>> modules = new TreeMap<>();
        modules.put("model", Set.of());
        modules.put("files", Set.of());
        modules.put("process", Set.of("model"));
        modules.put("apimachinery", Set.of("model"));
        modules.put("pki", Set.of("model", "files"));
        modules.put("nodestate", Set.of("model", "process", "files", "pki"));
        modules.put("http", Set.of("model"));
        modules.put("tunnel", Set.of("model", "http"));
        modules.put("restic", Set.of("model", "process", "files", "http"));
        modules.put("replication", Set.of());
        modules.put("drbd", Set.of("model", "process", "files", "replication", "client", "network", "kubelet"));
        modules.put("replicatedstorage", Set.of("model", "replication", "client"));
        modules.put("volumes", Set.of("model", "pki", "http", "replication", "supervisor", "membership", "status"));
        modules.put("spdy", Set.of("model"));
        modules.put("mvcc", Set.of("model"));
        modules.put("raft", Set.of("model"));
        modules.put("backend", Set.of("model", "files"));
        modules.put("jraft", Set.of("model", "files", "raft"));
        modules.put("store", Set.of("model", "mvcc"));
        modules.put("engine", Set.of("model", "files", "mvcc", "store", "raft", "backend"));
        modules.put("snapshot", Set.of("model", "files", "nodestate", "store", "engine", "mvcc", "raft", "backend"));
        modules.put("sql", Set.of("model", "pki", "mvcc", "store"));
        modules.put("inmemory", Set.of("model", "mvcc", "store"));
        modules.put("externaletcd", Set.of("model", "pki", "mvcc", "store"));
        modules.put("cel", Set.of("model", "apimachinery"));
        modules.put("kinds", Set.of("model", "apimachinery", "cel"));
        modules.put("registry", Set.of("model", "apimachinery", "kinds", "mvcc", "store"));
        modules.put(
                "apiserver",
                Set.of("model", "apimachinery", "pki", "http", "spdy", "cel", "kinds", "registry", "files"));
        modules.put("supervisor", Set.of("model", "files", "pki", "http", "tunnel"));
        modules.put("etcdserver", Set.of("model", "mvcc", "raft", "store", "engine", "snapshot", "http"));
        modules.put("client", Set.of("model", "http"));
        modules.put("controllers", Set.of("model", "replication", "client", "scheduler"));
        modules.put("scheduler", Set.of("model", "replication", "client"));
        modules.put("cri", Set.of("model"));
        modules.put("network", Set.of("model", "process", "files", "client"));
        modules.put(
                "kubelet",
                Set.of(
                        "model",
                        "process",
                        "replication",
                        "files",
                        "client",
                        "http",
                        "cri",
                        "network",
                        "apimachinery",
                        "pki"));
        modules.put(
                "volumebackup",
                Set.of("model", "process", "files", "http", "restic", "replication", "client", "cri", "kubelet"));
        modules.put("serverconnection", Set.of("model", "files", "http", "tunnel"));
        modules.put("localpath", Set.of("model", "client"));
        modules.put("servicelb", Set.of("model", "client"));
        modules.put("helmcontroller", Set.of("model", "client"));
        modules.put("ingress", Set.of("model", "client"));
        modules.put("metrics", Set.of("model", "http", "client"));
        modules.put("etcdctl", Set.of("model", "files", "pki", "snapshot"));
        modules.put("crictl", Set.of("model", "process", "files", "http", "spdy", "cri", "etcdctl", "apimachinery"));
        modules.put(
                "membership",
                Set.of(
                        "model",
                        "files",
                        "http",
                        "externaletcd",
                        "pki",
                        "mvcc",
                        "raft",
                        "store",
                        "engine",
                        "supervisor",
                        "client",
                        "serverconnection"));
        modules.put(
                "secretsencryption",
                Set.of(
                        "apimachinery",
                        "model",
                        "files",
                        "pki",
                        "http",
                        "mvcc",
                        "raft",
                        "store",
                        "engine",
                        "registry",
                        "supervisor",
                        "membership"));
        modules.put(
                "certificates",
                Set.of(
                        "model",
                        "files",
                        "pki",
                        "http",
                        "mvcc",
                        "store",
                        "supervisor",
                        "client",
                        "membership",
                        "secretsencryption"));
        modules.put(
                "snapshots",
                Set.of(
                        "model",
                        "files",
                        "pki",
                        "http",
                        "apimachinery",
                        "mvcc",
                        "store",
                        "engine",
                        "snapshot",
                        "supervisor",
                        "secretsencryption"));
        modules.put(
                "datastore",
                Set.of(
                        "model",
                        "files",
                        "pki",
                        "mvcc",
                        "raft",
                        "jraft",
                        "store",
                        "engine",
                        "snapshot",
                        "sql",
                        "externaletcd",
                        "membership",
                        "secretsencryption",
                        "certificates",
                        "snapshots"));
        modules.put(
                "status",
                Set.of(
                        "model",
                        "process",
                        "files",
                        "pki",
                        "http",
                        "mvcc",
                        "raft",
                        "store",
                        "engine",
                        "supervisor",
                        "client",
                        "scheduler",
                        "membership",
                        "certificates",
                        "snapshots"));
        modules.put("notifications", Set.of("model", "files", "pki", "http", "snapshot", "supervisor", "status"));
        modules.put(
                "backups",
                Set.of(
                        "model",
                        "files",
                        "pki",
                        "http",
                        "restic",
                        "replication",
                        "mvcc",
                        "store",
                        "snapshot",
                        "supervisor",
                        "client",
                        "membership",
                        "certificates",
                        "snapshots",
                        "status"));
        modules.put(
                "site",
                Set.of(
                        "model",
                        "files",
                        "process",
                        "pki",
                        "http",
                        "store",
                        "snapshot",
                        "supervisor",
                        "membership",
                        "certificates",
                        "status"));
        modules.put("manifests", Set.of("model", "apimachinery", "client", "supervisor"));
        modules.put(
                "controlplane",
                Set.of(
                        "model",
                        "pki",
                        "http",
                        "cel",
                        "kinds",
                        "mvcc",
                        "raft",
                        "jraft",
                        "backend",
                        "store",
                        "engine",
                        "registry",
                        "apiserver",
                        "etcdserver",
                        "client",
                        "controllers",
                        "scheduler",
                        "membership"));
        // Any module that reads a node's files takes their paths from the table.
        for (String module : List.of(
                "supervisor",
                "kubelet",
                "drbd",
                "volumebackup",
                "membership",
                "secretsencryption",
                "certificates",
                "snapshots",
                "datastore",
                "status",
                "notifications",
                "backups",
                "volumes",
                "site",
                "controlplane")) {
            modules.put(
                    module,
                    Stream.concat(modules.get(module).stream(), Stream.of("nodestate"))
                            .collect(Collectors.toSet()));
        }
        Set<String> everything = new TreeSet<>(modules.keySet());
        everything.removeAll(Set.of("etcdctl", "crictl", "inmemory"));
        modules.put("server", everything);
        modules.put(
                "cli",
                Set.of(
                        "model",
                        "process",
                        "files",
                        "pki",
                        "http",
                        "secretsencryption",
                        "certificates",
                        "snapshots",
                        "etcdctl",
                        "crictl",
                        "status",
                        "notifications",
                        "site",
                        "backups",
                        "volumes",
                        "nodestate",
                        "server"));
        modules.put(
                "testcluster",
                Set.of(
                        "model",
                        "apimachinery",
                        "pki",
                        "http",
                        "mvcc",
                        "store",
                        "inmemory",
                        "snapshot",
                        "kinds",
                        "registry",
                        "apiserver",
                        "client",
                        "controllers",
                        "scheduler",
                        "manifests",
                        "controlplane"));
        modules.put("testkit", Set.of());
        return modules;
    }

    @BeforeAll
    static void read() {
        product = Product.read();
    }

    @Test
    void aModuleUsesOnlyItsAllowedDependencies() {
        List<String> violations = new ArrayList<>();
        for (JavaClass user : product) {
            String module = moduleOf(user.getPackageName());
            Set<String> allowed = MAY_USE.get(module);
            assertThat(allowed).as("module %s of %s", module, user.getName()).isNotNull();
            user.getDirectDependenciesFromSelf().stream()
                    .map(dependency -> dependency.getTargetClass().getPackageName())
                    .filter(target -> target.startsWith(ROOT_PACKAGE))
                    .map(DirectionsTest::moduleOf)
                    .filter(target -> !target.equals(module) && !allowed.contains(target))
                    .distinct()
                    .forEach(target -> violations.add(user.getName() + " uses " + target));
        }
        assertThat(violations).isEmpty();
    }

    @Test
    void aModuleUsesOnlyLowerLayers() throws IOException {
        Map<String, String> layers = new TreeMap<>();
        Matcher found = MODULE.matcher(Files.readString(Path.of("../../pom.xml")));
        while (found.find()) {
            // A layer's interface module has the layer's name.
            String module = found.group(2) == null || found.group(2).equals("api") ? found.group(1) : found.group(2);
            layers.put(module.replace("-", ""), found.group(1));
        }
        List<String> violations = new ArrayList<>();
        MAY_USE.forEach((module, used) -> {
            String layer = String.valueOf(layers.get(module));
            assertThat(LAYERS).as("layer of module %s", module).contains(layer);
            for (String other : used) {
                String below = String.valueOf(layers.get(other));
                boolean isBeside = Set.of("control", "node", "addons").contains(layer)
                        && Set.of("store", "api").contains(below);
                if (LAYERS.indexOf(below) > LAYERS.indexOf(layer) || isBeside) {
                    violations.add("%s/%s may use %s/%s".formatted(layer, module, below, other));
                }
            }
        });
        assertThat(violations).isEmpty();
    }

    @Test
    void everyModuleIsListed() {
        Set<String> found = product.stream()
                .map(each -> moduleOf(each.getPackageName()))
                .collect(Collectors.toCollection(TreeSet::new));

        assertThat(MAY_USE.keySet()).containsAll(found);
        assertThat(found).contains("mvcc", "engine", "registry", "apiserver", "kubelet", "controllers", "server");
    }

    @Test
    void theProductHasNoTestDoubles() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.kvorum.store.testing..")
                .check(product);
    }

    @Test
    void onlyJraftUsesTheConsensusLibrary() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.kvorum.jraft..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("com.alipay..")
                .check(product);
    }

    @Test
    void onlyCelUsesTheCelLibrary() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.kvorum.cel..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("dev.cel..")
                .check(product);
    }

    @Test
    void onlyWireProtocolModulesUseNetty() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.kvorum.jraft..",
                        "io.kvorum.cri..",
                        "io.kvorum.spdy..",
                        "io.kvorum.etcdserver..",
                        "io.kvorum.externaletcd..",
                        "io.kvorum.sql..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.netty..")
                .check(product);
    }

    /** The manager starts them all. */
    @Test
    void controllersDoNotDependOnEachOther() {
        slices().assignedFrom(new EachPackage("io.kvorum.controllers.", Set.of("io.kvorum.controllers.manager")))
                .should()
                .notDependOnEachOther()
                .check(product);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().assignedFrom(new EachPackage(ROOT_PACKAGE, Set.of()))
                .should()
                .beFreeOfCycles()
                .check(product);
    }

    /** Makes a slice of each package with the prefix, except the listed ones. */
    private record EachPackage(String prefix, Set<String> others) implements SliceAssignment {
        @Override
        public SliceIdentifier getIdentifierOf(JavaClass each) {
            String name = each.getPackageName();
            return name.startsWith(prefix) && !others.contains(name)
                    ? SliceIdentifier.of(name)
                    : SliceIdentifier.ignore();
        }

        @Override
        public String getDescription() {
            return "packages below " + prefix;
        }
    }

    private static String moduleOf(String packageName) {
        String below = packageName.substring(ROOT_PACKAGE.length());
        int dot = below.indexOf('.');
        return dot < 0 ? below : below.substring(0, dot);
    }

    /** The compiled product classes, without tests. */
    static final class Product {
        private static final JavaClasses CLASSES = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .importPackages("io.kvorum");

        private Product() {}

        static JavaClasses read() {
            return CLASSES;
        }
    }
}
