package io.kvorum.apiserver.admission.optional;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.admission.podsecurity.PodSecuritySettings;
import io.kvorum.apiserver.authn.external.WebhookUsers;
import io.kvorum.apiserver.settings.Section;
import io.kvorum.apiserver.settings.SettingsFile;
import io.kvorum.model.OperatorError;
import io.kvorum.model.argument.ArgumentValues;
import io.kvorum.model.argument.ComponentArgument;
import io.kvorum.model.argument.PartlySupportedValue;
import io.kvorum.model.argument.UnsupportedValue;
import io.kvorum.model.argument.ValueCheck;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/** Reads the selection and configuration of admission plugins from {@code --kube-apiserver-arg}. Stateless. */
public final class AdmissionArguments {
    private static final Logger log = LoggerFactory.getLogger(AdmissionArguments.class);
    private static final String MUTATING = "MutatingAdmissionWebhook";
    private static final String VALIDATING = "ValidatingAdmissionWebhook";
    /** In the order in which they run. */
    private static final List<String> OPTIONAL = List.of(
            "NamespaceAutoProvision",
            "LimitPodHardAntiAffinityTopology",
            "AlwaysPullImages",
            "ImagePolicyWebhook",
            "PodNodeSelector",
            "PodTolerationRestriction",
            "EventRateLimit",
            "ExtendedResourceToleration",
            "OwnerReferencesPermissionEnforcement",
            "DenyServiceExternalIPs");

    private static final List<String> DEFAULT = List.of(
            "CertificateSubjectRestriction",
            "DefaultIngressClass",
            "DefaultStorageClass",
            "DefaultTolerationSeconds",
            "LimitRanger",
            "MutatingAdmissionPolicy",
            MUTATING,
            "PersistentVolumeClaimResize",
            "PodSecurity",
            "PodTopologyLabels",
            "RuntimeClass",
            "StorageObjectInUseProtection",
            "TaintNodesByCondition",
            "ValidatingAdmissionPolicy",
            VALIDATING);
    private static final List<String> REQUIRED = List.of(
            "CertificateApproval",
            "CertificateSigning",
            "NamespaceLifecycle",
            "NodeRestriction",
            "Priority",
            "ResourceQuota",
            "ServiceAccount");
    /** Plugins that add nothing: NamespaceLifecycle rejects missing namespaces, and ClusterTrustBundles are not served. */
    private static final List<String> REDUNDANT = List.of("AlwaysAdmit", "ClusterTrustBundleAttest", "NamespaceExists");

    private static final ComponentArgument ENABLE = ComponentArgument.of(
                    "enable-admission-plugins", "list", "Admission plugins to enable in addition to the default ones")
            .withDefault("NodeRestriction")
            .withCheck(new ValueCheck(AdmissionArguments::checkEnabled, true));
    private static final ComponentArgument DISABLE = ComponentArgument.of(
                    "disable-admission-plugins", "list", "Default admission plugins to disable")
            .withCheck(new ValueCheck(AdmissionArguments::checkDisabled, true));
    private static final ComponentArgument FILE = ComponentArgument.of(
                    "admission-control-config-file", "path", "AdmissionConfiguration file")
            .checkedBy(AdmissionArguments::checkSections);

    /** The supported keys, in the order of the reference. */
    public static final List<ComponentArgument> ALL = List.of(ENABLE, DISABLE, FILE);

    private AdmissionArguments() {}

    /** @throws OperatorError if the configuration file is invalid */
    public static PodSecuritySettings podSecurity(ArgumentValues arguments) {
        return arguments.find(FILE).map(Path::of).map(PodSecuritySettings::read).orElse(PodSecuritySettings.NONE);
    }

    /** @throws OperatorError if the configuration of an enabled plugin is invalid */
    public static OptionalPlugins.Selection plugins(ArgumentValues arguments) {
        sections(arguments).stream()
                .map(section -> Tree.text(section, "name"))
                .filter(name -> OPTIONAL.contains(name) && !enabled(arguments).contains(name))
                .forEach(name -> log.atWarn()
                        .addKeyValue("plugin", name)
                        .log("an admission plugin is configured but not enabled; add it to enable-admission-plugins"));
        return new OptionalPlugins.Selection(
                OPTIONAL.stream()
                        .filter(enabled(arguments)::contains)
                        .map(name -> factory(name, arguments))
                        .toList(),
                ArgumentValues.items(arguments.text(DISABLE)).stream()
                        .filter(DEFAULT::contains)
                        .toList(),
                usersIfValid(MUTATING, arguments),
                usersIfValid(VALIDATING, arguments));
    }

    public static boolean alwaysPullsImages(ArgumentValues arguments) {
        return enabled(arguments).contains("AlwaysPullImages");
    }

    private static WebhookUsers usersIfValid(String plugin, ArgumentValues arguments) {
        try {
            return users(plugin, arguments);
        } catch (OperatorError e) {
            return WebhookUsers.NONE; // checkSections reports the error
        }
    }

    private static WebhookUsers users(String plugin, ArgumentValues arguments) {
        return configured(plugin, arguments, section -> {
            String file = section.with("apiVersion", "kind", "kubeConfigFile").text("kubeConfigFile");
            if (!file.isEmpty() && !file.startsWith("/")) {
                throw new OperatorError("kubeConfigFile must be an absolute path");
            }
            return file.isEmpty() ? WebhookUsers.NONE : WebhookUsers.read(Path.of(file));
        });
    }

    private static List<String> enabled(ArgumentValues arguments) {
        return ArgumentValues.items(arguments.text(ENABLE));
    }

    private static OptionalPlugins.Factory factory(String name, ArgumentValues arguments) {
        return switch (name) {
            case "NamespaceAutoProvision" -> NamespaceAutoProvision::new;
            case "LimitPodHardAntiAffinityTopology" -> _ -> new LimitPodHardAntiAffinityTopology();
            case "AlwaysPullImages" -> _ -> new AlwaysPullImages();
            case "ImagePolicyWebhook" -> configured(name, arguments, ImagePolicyWebhook::read);
            case "PodNodeSelector" -> configured(name, arguments, PodNodeSelector::read);
            case "PodTolerationRestriction" -> configured(name, arguments, PodTolerationRestriction::read);
            case "EventRateLimit" -> configured(name, arguments, EventRateLimit::read);
            case "ExtendedResourceToleration" -> _ -> new ExtendedResourceToleration();
            case "OwnerReferencesPermissionEnforcement" -> OwnerReferencesPermissionEnforcement::new;
            case "DenyServiceExternalIPs" -> _ -> new DenyServiceExternalIPs();
            default -> throw new IllegalArgumentException("the admission plugin is unknown or not supported");
        };
    }

    /** @param reader receives an empty section if the plugin has no configuration */
    private static <T> T configured(String name, ArgumentValues arguments, Function<Section, T> reader) {
        Path file = Path.of(arguments.text(FILE));
        JsonNode entry = sections(arguments).stream()
                .filter(each -> Tree.text(each, "name").equals(name))
                .findFirst()
                .orElseGet(Tree::object);
        JsonNode configuration = Tree.object();
        if (Tree.has(entry, "configuration")) {
            configuration = entry.path("configuration");
        } else if (!Tree.text(entry, "path").isEmpty()) {
            file = file.resolveSibling(Tree.text(entry, "path"));
            configuration = SettingsFile.root(file);
        }
        return SettingsFile.read(file, "configuration of " + name, configuration, reader);
    }

    private static List<JsonNode> sections(ArgumentValues arguments) {
        return arguments
                .find(FILE)
                .map(file -> SettingsFile.read(
                        Path.of(file),
                        "AdmissionConfiguration",
                        PodSecuritySettings.FILE_VERSIONS,
                        root -> Tree.list(root.node(), "plugins")))
                .orElse(List.of());
    }

    private static void checkEnabled(String name, ArgumentValues arguments) {
        if (!DEFAULT.contains(name) && !REQUIRED.contains(name) && !REDUNDANT.contains(name)) {
            var _ = factory(name, arguments);
        }
    }

    private static void checkDisabled(String name, ArgumentValues arguments) {
        if (REQUIRED.contains(name)) {
            throw new UnsupportedValue("the admission plugin cannot be disabled");
        }
        if (enabled(arguments).contains(name)) {
            throw new IllegalArgumentException("the admission plugin is also in " + ENABLE.name());
        }
        if (!DEFAULT.contains(name)
                && !OPTIONAL.contains(name)
                && !REDUNDANT.contains(name)
                && !name.equals("AlwaysDeny")) {
            throw new UnsupportedValue("there is no such admission plugin");
        }
    }

    /** Never drops the argument, which would disable the Pod Security defaults. */
    private static void checkSections(ArgumentValues arguments) {
        List<String> unread;
        try {
            unread = sections(arguments).stream()
                    .map(section -> Tree.text(section, "name"))
                    .filter(name ->
                            !List.of("PodSecurity", MUTATING, VALIDATING).contains(name) && !OPTIONAL.contains(name))
                    .toList();
        } catch (OperatorError e) {
            return; // podSecurity throws the same error, which stops every start
        }
        List<String> problems = new ArrayList<>();
        if (!unread.isEmpty()) {
            problems.add("the configuration of these plugins is not supported: " + String.join(", ", unread));
        }
        for (String plugin : List.of(MUTATING, VALIDATING)) {
            try {
                var _ = users(plugin, arguments);
            } catch (OperatorError e) {
                problems.add(plugin + " sends no credentials: " + e.getMessage());
            }
        }
        if (!problems.isEmpty()) {
            throw new PartlySupportedValue(String.join("; ", problems));
        }
    }
}
