package io.kvorum.apiserver.audit;

import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.apiserver.audit.Rule.Recording;
import io.kvorum.apiserver.audit.Rule.Resources;
import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.apiserver.settings.Section;
import io.kvorum.apiserver.settings.SettingsFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The audit policy. The first matching rule applies; a request that matches none is not recorded. Immutable. */
record Policy(List<Rule> rules) {
    static final Policy NOTHING = new Policy(List.of());

    private static final Logger log = LoggerFactory.getLogger(Policy.class);
    private static final List<String> VERSIONS = List.of("audit.k8s.io/v1");
    private static final Pattern URL = Pattern.compile("\\*|/[^*]*\\*?");

    Policy {
        rules = List.copyOf(rules);
    }

    /** @throws io.kvorum.model.OperatorError if the file is invalid; names the file and the invalid fields */
    static Policy read(Path file) {
        return SettingsFile.read(file, "Policy", VERSIONS, Policy::read);
    }

    private static Policy read(Section root) {
        passOver(root.beside("apiVersion", "kind", "metadata", "omitStages", "omitManagedFields", "rules"));
        Set<Stage> omitted = stages(root);
        List<Rule> rules = new ArrayList<>();
        for (Section rule : root.sections("rules")) {
            rules.add(rule(rule, omitted, root.flag("omitManagedFields")));
        }
        if (rules.isEmpty()) {
            root.problems().required(root.at("rules"), "a policy without rules records nothing");
        }
        return new Policy(rules);
    }

    /** Logs and ignores unknown fields. Upstream accepts them too, so existing policies may contain them. */
    private static void passOver(List<ValidationPath> unknown) {
        unknown.forEach(field ->
                log.atWarn().addKeyValue("field", field.path()).log("ignoring an unknown field in the audit policy"));
    }

    private static Rule rule(Section rule, Set<Stage> alsoOmitted, boolean omitsManagedFields) {
        passOver(rule.beside(
                "level",
                "users",
                "userGroups",
                "verbs",
                "resources",
                "namespaces",
                "nonResourceURLs",
                "omitStages",
                "omitManagedFields"));
        Set<Stage> omitted = stages(rule);
        omitted.addAll(alsoOmitted);
        List<Resources> resources = new ArrayList<>();
        for (Section each : rule.sections("resources")) {
            resources.add(resources(each));
        }
        List<String> urls = rule.texts("nonResourceURLs");
        if (!urls.isEmpty() && (!resources.isEmpty() || rule.has("namespaces"))) {
            rule.problems()
                    .forbidden(
                            rule.at("nonResourceURLs"),
                            "rules cannot apply to both regular resources and non-resource URLs");
        }
        for (int i = 0; i < urls.size(); i++) {
            String url = urls.get(i);
            if (!URL.matcher(url).matches()) {
                rule.problems()
                        .invalid(
                                rule.at("nonResourceURLs").index(i),
                                url,
                                "must begin with '/' and may contain '*' only at the end");
            }
        }
        return new Rule(
                new Recording(
                        level(rule),
                        omitted,
                        rule.has("omitManagedFields") ? rule.flag("omitManagedFields") : omitsManagedFields),
                rule.texts("users"),
                rule.texts("userGroups"),
                rule.texts("verbs"),
                resources,
                rule.texts("namespaces"),
                urls);
    }

    private static Level level(Section rule) {
        String text = rule.text("level");
        return Arrays.stream(Level.values())
                .filter(each -> each.text().equals(text))
                .findFirst()
                .orElseGet(() -> {
                    rule.problems()
                            .unsupported(
                                    rule.at("level"),
                                    text,
                                    Arrays.stream(Level.values())
                                            .map(Level::text)
                                            .toList());
                    return Level.NONE;
                });
    }

    private static Set<Stage> stages(Section section) {
        Set<Stage> stages = EnumSet.noneOf(Stage.class);
        List<String> names = section.texts("omitStages");
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            List<Stage> found = Arrays.stream(Stage.values())
                    .filter(each -> each.text().equals(name))
                    .toList();
            if (found.isEmpty()) {
                section.problems()
                        .unsupported(
                                section.at("omitStages").index(i),
                                name,
                                Arrays.stream(Stage.values()).map(Stage::text).toList());
            }
            stages.addAll(found);
        }
        return stages;
    }

    private static Resources resources(Section section) {
        passOver(section.beside("group", "resources", "resourceNames"));
        Resources resources =
                new Resources(section.text("group"), section.texts("resources"), section.texts("resourceNames"));
        if (resources.group().contains("/")) {
            section.problems()
                    .invalid(section.at("group"), resources.group(), "must be an API group without its version");
        }
        if (resources.resources().isEmpty() && !resources.names().isEmpty()) {
            section.problems().required(section.at("resources"), "resourceNames requires at least one resource");
        }
        return resources;
    }

    /** @param caller null if unauthenticated */
    Recording of(RequestInfo request, @Nullable Caller caller) {
        return rules.stream()
                .filter(rule -> rule.matches(request, caller))
                .findFirst()
                .map(Rule::recording)
                .orElse(Recording.NONE);
    }
}
