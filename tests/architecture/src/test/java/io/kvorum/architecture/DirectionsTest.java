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
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Which room may know which: the drawing of docs/ARCHITECTURE.md, enforced. */
class DirectionsTest {
    private static final String HOUSE = "io.kvorum.";

    /** Every room and the rooms it may use. A room that is not in this list breaks the test. */
    private static final Map<String, Set<String>> MAY_USE = directions();

    /** The folders of the repository, from the ground up. */
    private static final List<String> FLOORS =
            List.of("base", "store", "api", "client", "control", "node", "addons", "cluster", "app", "testkit");

    private static final Pattern MODULE = Pattern.compile("<module>(\\w+)(?:/([\\w-]+))?</module>");

    private static JavaClasses house;

    private static Map<String, Set<String>> directions() {
        Map<String, Set<String>> rooms = new TreeMap<>();
        rooms.put("model", Set.of());
        rooms.put("files", Set.of());
        rooms.put("apimachinery", Set.of("model"));
        rooms.put("pki", Set.of("model", "files"));
        rooms.put("http", Set.of("model"));
        rooms.put("tunnel", Set.of("http"));
        rooms.put("spdy", Set.of());
        rooms.put("mvcc", Set.of("model"));
        rooms.put("raft", Set.of("model"));
        rooms.put("backend", Set.of("model", "files"));
        rooms.put("jraft", Set.of("model", "files", "raft"));
        rooms.put("store", Set.of("model", "mvcc"));
        rooms.put("engine", Set.of("model", "files", "mvcc", "store", "raft", "backend"));
        rooms.put("snapshot", Set.of("model", "files", "store", "engine", "mvcc", "raft"));
        rooms.put("sql", Set.of("model", "pki", "mvcc", "store"));
        rooms.put("externaletcd", Set.of("model", "pki", "mvcc", "store"));
        rooms.put("cel", Set.of("model", "apimachinery"));
        rooms.put("kinds", Set.of("model", "apimachinery", "cel"));
        rooms.put("registry", Set.of("model", "apimachinery", "kinds", "mvcc", "store"));
        rooms.put("apiserver", Set.of("model", "apimachinery", "pki", "http", "spdy", "cel", "kinds", "registry"));
        rooms.put("supervisor", Set.of("model", "files", "pki", "http", "tunnel"));
        rooms.put("etcdserver", Set.of("model", "mvcc", "raft", "store", "engine", "snapshot", "http"));
        rooms.put("client", Set.of("model", "http"));
        rooms.put("controllers", Set.of("model", "client"));
        rooms.put("scheduler", Set.of("model", "client"));
        rooms.put("cri", Set.of("model"));
        rooms.put("network", Set.of("model", "files", "client"));
        rooms.put("kubelet", Set.of("model", "files", "client", "http", "cri", "network"));
        rooms.put("serverconnection", Set.of("files", "http", "tunnel"));
        rooms.put("localpath", Set.of("model", "client"));
        rooms.put("servicelb", Set.of("model", "client"));
        rooms.put("helmcontroller", Set.of("model", "client"));
        rooms.put("ingress", Set.of("client"));
        rooms.put("metrics", Set.of("http", "client"));
        rooms.put("etcdctl", Set.of("model", "files", "pki", "snapshot"));
        rooms.put("crictl", Set.of("model", "files", "spdy", "cri", "etcdctl"));
        rooms.put(
                "membership",
                Set.of(
                        "model",
                        "files",
                        "pki",
                        "mvcc",
                        "raft",
                        "store",
                        "engine",
                        "supervisor",
                        "client",
                        "serverconnection"));
        rooms.put(
                "secretsencryption",
                Set.of(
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
        rooms.put(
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
        rooms.put(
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
        rooms.put("manifests", Set.of("model", "apimachinery", "client", "supervisor"));
        rooms.put(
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
        Set<String> everything = new TreeSet<>(rooms.keySet());
        everything.removeAll(Set.of("etcdctl", "crictl"));
        rooms.put("server", everything);
        rooms.put(
                "cli",
                Set.of(
                        "model",
                        "files",
                        "pki",
                        "secretsencryption",
                        "certificates",
                        "snapshots",
                        "etcdctl",
                        "crictl",
                        "server"));
        rooms.put("testkit", Set.of("model", "controlplane"));
        return rooms;
    }

    @BeforeAll
    static void read() {
        house = House.read();
    }

    @Test
    void aRoomUsesOnlyTheRoomsBelowIt() {
        List<String> breaches = new ArrayList<>();
        for (JavaClass user : house) {
            String room = roomOf(user.getPackageName());
            Set<String> allowed = MAY_USE.get(room);
            assertThat(allowed).as("room %s of %s", room, user.getName()).isNotNull();
            user.getDirectDependenciesFromSelf().stream()
                    .map(dependency -> dependency.getTargetClass().getPackageName())
                    .filter(target -> target.startsWith(HOUSE))
                    .map(DirectionsTest::roomOf)
                    .filter(target -> !target.equals(room) && !allowed.contains(target))
                    .distinct()
                    .forEach(target -> breaches.add(user.getName() + " uses " + target));
        }
        assertThat(breaches).isEmpty();
    }

    @Test
    void everyRoomStandsOnItsFloor() throws IOException {
        Map<String, String> floors = new TreeMap<>();
        Matcher module = MODULE.matcher(Files.readString(Path.of("../../pom.xml")));
        while (module.find()) {
            // the interface of a floor has the floor's name
            String room = module.group(2) == null || module.group(2).equals("api") ? module.group(1) : module.group(2);
            floors.put(room.replace("-", ""), module.group(1));
        }
        List<String> breaches = new ArrayList<>();
        MAY_USE.forEach((room, used) -> {
            String floor = String.valueOf(floors.get(room));
            assertThat(FLOORS).as("floor of room %s", room).contains(floor);
            for (String other : used) {
                String below = String.valueOf(floors.get(other));
                boolean isBeside = Set.of("control", "node", "addons").contains(floor)
                        && Set.of("store", "api").contains(below);
                if (FLOORS.indexOf(below) > FLOORS.indexOf(floor) || isBeside) {
                    breaches.add("%s/%s may use %s/%s".formatted(floor, room, below, other));
                }
            }
        });
        assertThat(breaches).isEmpty();
    }

    @Test
    void everyRoomIsThere() {
        Set<String> found = house.stream()
                .map(each -> roomOf(each.getPackageName()))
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
                .check(house);
    }

    @Test
    void onlyTheLogsRoomKnowsTheConsensusLibrary() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.kvorum.jraft..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("com.alipay..")
                .check(house);
    }

    @Test
    void onlyTheRoomOfExpressionsKnowsTheirLibrary() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.kvorum.cel..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("dev.cel..")
                .check(house);
    }

    @Test
    void onlyTheRoomsOfWireProtocolsKnowNetty() {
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
                .check(house);
    }

    /** The manager starts them all. */
    @Test
    void controllersDoNotKnowEachOther() {
        slices().assignedFrom(new EachPackage("io.kvorum.controllers.", Set.of("io.kvorum.controllers.manager")))
                .should()
                .notDependOnEachOther()
                .check(house);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().assignedFrom(new EachPackage(HOUSE, Set.of()))
                .should()
                .beFreeOfCycles()
                .check(house);
    }

    /** Each package whose name begins so is a slice, but for some. */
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

    private static String roomOf(String packageName) {
        String below = packageName.substring(HOUSE.length());
        int dot = below.indexOf('.');
        return dot < 0 ? below : below.substring(0, dot);
    }

    /** The compiled house without its tests. */
    static final class House {
        private static final JavaClasses CLASSES = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .importPackages("io.kvorum");

        private House() {}

        static JavaClasses read() {
            return CLASSES;
        }
    }
}
