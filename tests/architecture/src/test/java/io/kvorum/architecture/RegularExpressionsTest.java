package io.kvorum.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import org.junit.jupiter.api.Test;

/** Checks that only BoundedRegex compiles regular expressions from outside. */
class RegularExpressionsTest {
    /** These build patterns from constants or from quoted text. */
    private static final String OWN_PATTERNS = """
            (?x) .*\\.(AlternativeRuntimes | CatalogueDirectory | ContainerDefaults | ContainerdTemplate | DoctorReport | IncompleteUploads
            | KnownOptions | NamespaceRestore | ProcFile | Redactor | Release | RestoreReport | RunningNodes | SnapshotMonitor | SnapshotName
            | StatusProblems)(\\$.*)?""";

    @Test
    void onlyBoundedRegexCompilesRe2Patterns() {
        noClasses()
                .that()
                .doNotHaveFullyQualifiedName("io.kvorum.model.regex.BoundedRegex")
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "a pattern is compiled", access -> compiles(access, "com.google.re2j.Pattern")))
                .check(DirectionsTest.Product.read());
    }

    /** The JDK's matcher backtracks, so a short pattern can take exponential time. */
    @Test
    void jdkPatternsAreConstants() {
        noClasses()
                .that()
                .haveNameNotMatching(OWN_PATTERNS)
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "a pattern is compiled outside a static initializer",
                        access -> compiles(access, "java.util.regex.Pattern")
                                && !access.getOrigin().getName().equals("<clinit>")))
                .check(DirectionsTest.Product.read());
    }

    private static boolean compiles(JavaAccess<?> access, String owner) {
        String target = access.getTarget().getFullName();
        return target.startsWith(owner + ".compile(") || target.startsWith(owner + ".matches(java.lang.String, ");
    }
}
