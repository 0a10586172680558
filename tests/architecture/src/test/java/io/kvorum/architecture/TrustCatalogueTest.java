package io.kvorum.architecture;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.trust.ObjectField;
import io.kvorum.apimachinery.trust.TrustCatalogue;
import io.kvorum.apimachinery.trust.TrustEntry;
import io.kvorum.apimachinery.type.BuiltInCatalogue;
import io.kvorum.apimachinery.type.ResourceType;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the trust catalogue with the product's code, the API's types, SECURITY.md and its reference page. */
class TrustCatalogueTest {
    private static final String ADVICE =
            "add these to trust-catalogue.txt, or to other-qualified-names.txt if they are no keys of API objects";

    /** A name with a domain prefix, except in a URL or path. */
    private static final Pattern QUALIFIED =
            Pattern.compile("(?<![\\w./*%@-])(?:[a-z0-9-]++\\.)+[a-z]{2,}/(?:[\\w.-]*\\w)?");

    private static final Pattern API_VERSION = Pattern.compile(".*/v\\d+((alpha|beta)\\d+)?");
    private static final Pattern CONSTANT = Pattern.compile("String (\\w+) =\\s+(\"[^\"\\\\]*\");");
    private static final Pattern LOOKUP = Pattern.compile(
            "(?:(?:[Ll]abels|[Aa]nnotations|[Ff]inalizers)\"?(?:\\(\\w*\\))?\\)*\\s*\\.(?:get|getOrDefault|containsKey|contains|path|has)\\("
                    + "|\"metadata\",\\s+\"(?:labels|annotations)\",\\s+|\\b(?:label|annotation|Finalizers\\.has|VolumeAnnotations\\.of)\\(\\w+,\\s+|withLabel\\()\"([^\"]+)\"");

    private static final Pattern ROUTE = Pattern.compile(
            "(?:(?:Route|Route\\.of|route)\\(\\s*([\\w.]+)(?: \\+ \"([^\"]+)\")?,\\s*(?:\\w+,|List\\.of\\([^)]*\\),)?\\s*(?:Route\\.)?)?Access\\.(NODES|JOINING)");

    private static final String INTRODUCTION = """
            # Trust catalogue

            This page lists every label, annotation, finalizer and status field that built-in code acts on, and the spec fields that affect
            other parties. `TrustCatalogueTest` generates it from `trust-catalogue.txt`. RBAC applies first; the admission plugin
            `FieldRestriction` then enforces the writer.

            | writer | meaning |
            |---|---|
            | administrator | A user or controller with cluster-wide permission for the resource. Administrators may write all fields. |
            | registration | An agent, when it creates its Node. A server can also change its own labels later. |
            | node | A node, on its own Node and on its pods and their claims. |
            | tenant | A user with permission in the object's namespace. Also a node that creates a mirror pod, except for finalizers. |

            A forbidden write is rejected. The exception is an agent's change of a label that it may set at registration: the label keeps its
            value and the response has a warning, so that the agent still starts with that `--node-label`.

            | reach | the field affects |
            |---|---|
            | object, namespace, node | only that object, its namespace, or that node and the traffic to its pods |
            | shared | a resource that is [shared by design](../../SECURITY.md#shared-by-design) |
            | cluster | other parties; only administrators may write such a field |

            ## Fields

            | resources | fields | writer | reach | effect |
            |---|---|---|---|---|
            """;

    private final TrustCatalogue catalogue = TrustCatalogue.load();

    @Test
    void everyKeyInTheProductIsInTheCatalogue() {
        Set<String> others = otherNames();
        SortedMap<String, String> unknown = new TreeMap<>();
        for (Repository.TextFile source : Repository.productSources()) {
            keysIn(source.text()).forEach(key -> unknown.put(key, source.path().replaceFirst(".*/", "")));
        }
        assertThat(unknown).hasSizeGreaterThan(150);
        assertThat(others.stream().filter(name -> !unknown.containsKey(name)))
                .as("unused in other-qualified-names.txt")
                .isEmpty();

        unknown.keySet().removeIf(key -> others.contains(key) || isDeclared(key));

        assertThat(unknown).as(ADVICE).isEmpty();
    }

    @Test
    void keysAreFoundInLiteralsConstantsAndLookups() {
        Set<String> keys = keysIn("""
                String PREFIX = "example.com/";
                String PLAIN = "tier";
                use(PREFIX + "joined", "example.org/selected=true", "https://example.net/page", "example.com/v1");
                node.getMetadata().getLabels().get(PLAIN);
                Tree.text(node, "metadata", "annotations", "owner");
                """);

        assertThat(keys)
                .containsExactly("example.com/", "example.com/joined", "example.org/selected", "owner", "tier")
                .noneMatch(this::isDeclared);
    }

    /** Code reads a status through typed objects and JSON trees, so all of it is declared, and so is the spec that nodes can write. */
    @Test
    void everyStatusFieldIsInTheCatalogue() {
        BuiltInCatalogue types = BuiltInCatalogue.load();
        for (ResourceType type :
                types.resources().stream().filter(ResourceType::hasStatus).toList()) {
            List<String> declared = fields(catalogue.entriesOf(type.id().qualified()))
                    .map(ObjectField::key)
                    .toList();
            for (String part : type.kind().equals("Node") ? List.of("Spec", "Status") : List.of("Status")) {
                String path = part.toLowerCase(Locale.ROOT);
                if (!declared.contains(path)) {
                    assertThat(types.schema(type.schema() + part).orElseThrow().fields())
                            .as(type.kind())
                            .map(field -> path + "." + field.name())
                            .isSubsetOf(declared);
                }
            }
        }
    }

    @Test
    void everyRouteForNodesAndJoinersIsInTheCatalogue() {
        Map<String, String> constants = new HashMap<>(Map.of("PREFIX", "/v1-k3s/"));
        for (Repository.TextFile source : Repository.productSources()) {
            CONSTANT.matcher(source.text())
                    .results()
                    .forEach(found -> constants.put(
                            source.path().replaceAll(".*/|java$", "") + found.group(1),
                            found.group(2).replace("\"", "")));
        }
        List<String> found = Repository.productSources().stream()
                .flatMap(source -> ROUTE.matcher(source.text()).results())
                .map(route -> (route.group(1) == null
                                ? "an unknown path"
                                : constants.get(route.group(1)) + Objects.requireNonNullElse(route.group(2), ""))
                        + (route.group(3).equals("NODES") ? " node" : " joiner"))
                .toList();

        assertThat(routes())
                .map(route -> route.get(0) + " " + route.get(1))
                .as("supervisor-routes.txt")
                .containsExactlyInAnyOrderElementsOf(found);
    }

    @Test
    void securityPolicyNamesEverySharedEntry() {
        String policy = Repository.read(Repository.ROOT.resolve("SECURITY.md")).text();

        assertThat(catalogue.entries())
                .filteredOn(entry -> entry.reach() == TrustEntry.Reach.SHARED)
                .map(entry -> "`" + entry.fields().getFirst().key() + "`")
                .isNotEmpty()
                .allMatch(policy::contains);
    }

    @Test
    void referencePageIsUpToDate() throws IOException {
        StringBuilder page = new StringBuilder(INTRODUCTION);
        for (TrustEntry entry : catalogue.entries()) {
            page.append("| %s | %s | %s | %s | %s |\n"
                    .formatted(
                            entry.resources().stream()
                                    .map(name -> name.equals("*") ? "all" : name.split("\\.")[0])
                                    .collect(joining(", ")),
                            entry.fields().stream()
                                    .map(TrustCatalogueTest::cell)
                                    .collect(joining("<br>")),
                            words(entry.writer()),
                            words(entry.reach()),
                            entry.effect()));
        }
        page.append("""

        ## Supervisor routes

        A *joiner* has a join token or a node's certificate, and a *node* has its certificate. All other routes need the server token or
        an administrator's certificate, or [no authentication](ports.md).

        | route | caller | reach | effect |
        |---|---|---|---|
        """);
        routes().forEach(route -> page.append("| `%s` | %s | %s | %s |\n".formatted(route.toArray())));
        Repository.assertCurrent(Repository.ROOT.resolve("docs/reference/trust-catalogue.md"), page.toString());
    }

    private static String cell(ObjectField field) {
        return (field.type() == ObjectField.Type.FIELD ? "" : words(field.type()) + " ") + "`" + field.key() + "`";
    }

    private static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private boolean isDeclared(String key) {
        return fields(catalogue.entries()).anyMatch(field -> !field.key().equals("*") && field.matches(key));
    }

    private static Stream<ObjectField> fields(List<TrustEntry> entries) {
        return entries.stream().flatMap(entry -> entry.fields().stream());
    }

    private static Set<String> keysIn(String source) {
        String text = source;
        for (MatchResult constant : CONSTANT.matcher(source).results().toList()) {
            text = text.replaceAll(
                    "(?<![\\w.\"])" + constant.group(1) + "\\b(?=\\s*[+,)])",
                    Matcher.quoteReplacement(constant.group(2)));
        }
        text = text.replaceAll("\"\\s+\\+ \"(?!\")", "");
        Set<String> keys = new TreeSet<>();
        for (String literal : new Repository.TextFile("", text).literals()) {
            QUALIFIED.matcher(literal).results().forEach(found -> keys.add(found.group()));
        }
        LOOKUP.matcher(text).results().forEach(found -> keys.add(found.group(1)));
        keys.removeIf(API_VERSION.asMatchPredicate());
        return keys;
    }

    private static List<List<String>> routes() {
        return Repository.read(Repository.ROOT.resolve("tests/architecture/src/test/resources/supervisor-routes.txt"))
                .text()
                .lines()
                .filter(line -> line.startsWith("/"))
                .map(line -> List.of(line.split(" ; ", 4)))
                .toList();
    }

    private static Set<String> otherNames() {
        return Repository.read(
                        Repository.ROOT.resolve("tests/architecture/src/test/resources/other-qualified-names.txt"))
                .text()
                .lines()
                .filter(line -> line.startsWith(" "))
                .flatMap(line -> Stream.of(line.strip().split(" ")))
                .collect(Collectors.toSet());
    }
}
