package io.kvorum.architecture;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaPackage;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Bans calls from some modules: clocks and randomness in replicated code, standard output outside the CLI. */
class BannedCallsTest {
    /** Written by the protobuf compiler. */
    private static final List<String> GENERATED = List.of(
            "io.kvorum.cri.containerd", "io.kvorum.cri.events", "io.kvorum.cri.runtime", "io.kvorum.jraft.wire.proto");

    private static JavaClasses product;

    @BeforeAll
    static void read() {
        product = DirectionsTest.Product.read();
    }

    @Test
    void dataModelUsesNoClockRandomnessThreadsOrDisk() {
        noClasses()
                .that()
                .resideInAPackage("io.kvorum.mvcc..")
                .should()
                .dependOnClassesThat()
                .haveNameMatching(
                        "java\\.(time|nio\\.file|io\\.File|util\\.Random|lang\\.Thread|util\\.concurrent\\.(Exec|Thread)).*")
                .check(product);
    }

    @Test
    void noClassUsesThreadLocalRandom() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .areAssignableTo(ThreadLocalRandom.class)
                .check(product);
    }

    @Test
    void storeAndApiUseAnInjectedClock() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "io.kvorum.mvcc..",
                        "io.kvorum.store..",
                        "io.kvorum.engine..",
                        "io.kvorum.registry..",
                        "io.kvorum.apimachinery..")
                .should()
                .callMethod(Instant.class, "now")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .check(product);
    }

    @Test
    void onlyCommandLineToolsExitOrWriteToStandardOutput() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.kvorum.cli..", "io.kvorum.etcdctl..", "io.kvorum.crictl..")
                .should()
                .callMethod(System.class, "exit", int.class)
                .orShould()
                .accessField(System.class, "out")
                .check(product);
    }

    /** The library's static serializer would duplicate the client's type caches and load the classes of all kinds. */
    @Test
    void objectsAreReadAndWrittenByTheClientsSerializer() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("io.fabric8.kubernetes.client.utils.Serialization")
                .check(product);
    }

    /** The exceptions call other programs or a registry mirror, or act as Kubernetes clients. */
    @Test
    void kvorumsServersAreCalledOnlyThroughServerClient() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.kvorum.http.client",
                        "io.kvorum.client",
                        "io.kvorum.apiserver.proxy",
                        "io.kvorum.snapshot.s3",
                        "io.kvorum.testcluster..")
                .and()
                .haveNameNotMatching(".*\\.(JsonCalls|ReceiverClient|PeerMirrors|ReleaseSource|TrainingClient)(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("java\\.net\\.http\\.HttpClient|javax?\\.net\\.(ssl\\.)?(Https?)?URLConnection")
                .because("ServerClient has the deadlines, bounds and errors for calls to Kvorum's servers")
                .check(product);
    }

    @Test
    void yamlIsParsedOnlyByYamlReader() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.kvorum.apimachinery.codec")
                .should()
                .dependOnClassesThat()
                .haveNameMatching(
                        "org\\.snakeyaml\\.engine\\.v2\\.(api\\.Load.*|api\\.lowlevel\\..*|composer\\..*|parser\\..*)")
                .because("YamlDocuments has the limits and the rules for scalars")
                .check(product);
    }

    @Test
    void onlyMainChangesTheDefaultSocketFactory() {
        noClasses()
                .that()
                .haveNameNotMatching("io\\.kvorum\\.(cli\\.Main|http\\.client\\.ServerClient)")
                .should()
                .callMethodWhere(target(nameMatching("setDefaultSSLSocketFactory|deferDefaultSocketFactory")))
                .check(product);
    }

    @Test
    void everyPackageIsNullMarked() {
        List<String> unmarked = product.stream()
                .map(JavaClass::getPackage)
                .distinct()
                .filter(each -> !each.isAnnotatedWith(NullMarked.class))
                .map(JavaPackage::getName)
                .filter(name -> !GENERATED.contains(name))
                .sorted()
                .toList();

        assertThat(unmarked).isEmpty();
    }
}
