package io.kvorum.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import org.junit.jupiter.api.Test;

/** Checks that compressed data, archives and YAML are read only by the classes that bound their expansion. */
class ExpandingInputTest {
    /** All but the first read resources of the release. */
    private static final String DECOMPRESSING =
            ".*\\.(Decompression|CatalogueFile|MessageTables|OpenApiHandler|ProtobufDescriptors)(\\$.*)?";

    @Test
    void onlyDecompressionExpandsData() {
        forbid(
                DECOMPRESSING,
                "java\\.util\\.(zip|jar)\\.(\\w*InputStream\\.<init>|Inflater\\.<init>|\\w+File\\.getInputStream).*"
                        + "|org\\.apache\\.commons\\.compress\\..*");
    }

    @Test
    void onlyTheCodecParsesYaml() {
        forbid(
                ".*\\.codec\\.(YamlReader|YamlDocuments|BoundedYamlParser)(\\$.*)?",
                "org\\.snakeyaml\\.engine\\.v2\\.(api\\.Load|api\\.lowlevel|composer|parser|scanner).*"
                        + "|org\\.yaml\\..*|.*\\.dataformat\\.yaml\\..*");
    }

    private static void forbid(String allowedClasses, String targets) {
        noClasses()
                .that()
                .haveNameNotMatching(allowedClasses)
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "input is expanded",
                        access -> access.getTarget().getFullName().matches(targets)))
                .check(DirectionsTest.Product.read());
    }
}
