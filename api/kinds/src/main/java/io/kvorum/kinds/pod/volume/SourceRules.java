package io.kvorum.kinds.pod.volume;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.validation.Field;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Validates one volume source. Stateless. */
public final class SourceRules {
    /**
     * A type of volume source.
     *
     * @param required the fields that must not be empty
     */
    private record Source(String name, List<String> required, Consumer<Field> rule) {
        Source(String name, String... required) {
            this(name, List.of(required), _ -> {});
        }
    }

    /** In upstream's order: of several sources in one volume, the first is validated and the others are rejected. */
    private static final List<Source> SOURCES = List.of(
            new Source("emptyDir", List.of(), SourceRules::emptyDir),
            new Source("hostPath", List.of(), SourceRules::hostPath),
            new Source("gitRepo", List.of("repository"), source -> Paths.descending(source.get("directory"))),
            new Source("gcePersistentDisk", List.of("pdName"), SourceRules::partition),
            new Source("awsElasticBlockStore", List.of("volumeID"), SourceRules::partition),
            new Source("secret", List.of(), source -> FileVolumeRules.keys(source, "secretName")),
            new Source("nfs", List.of("server", "path"), SourceRules::nfs),
            new Source("iscsi", List.of("targetPortal"), SourceRules::iscsi),
            new Source("glusterfs", "endpoints", "path"),
            new Source("flocker", List.of(), SourceRules::flocker),
            new Source("persistentVolumeClaim", "claimName"),
            new Source("rbd", "monitors", "image"),
            new Source("cinder", List.of("volumeID"), SourceRules::secretName),
            new Source("cephfs", "monitors"),
            new Source("quobyte", List.of("volume"), SourceRules::quobyte),
            new Source("downwardAPI", List.of(), FileVolumeRules::downwardApi),
            new Source("fc", List.of(), SourceRules::fibreChannel),
            new Source("flexVolume", List.of("driver"), SourceRules::flexVolume),
            new Source("configMap", List.of(), source -> FileVolumeRules.keys(source, "name")),
            new Source("azureFile", "secretName", "shareName"),
            new Source("vsphereVolume", "volumePath"),
            new Source("photonPersistentDisk", "pdID"),
            new Source("portworxVolume", "volumeID"),
            new Source("azureDisk", List.of("diskName", "diskURI"), SourceRules::azureDisk),
            new Source("storageos", List.of(), SourceRules::storageOs),
            new Source("projected", List.of(), FileVolumeRules::projected),
            new Source("scaleIO", "gateway", "system", "volumeName"),
            new Source("csi", List.of("driver"), SourceRules::csi),
            new Source("ephemeral", List.of(), SourceRules::ephemeral),
            new Source(
                    "image",
                    List.of(),
                    source -> source.get("pullPolicy").oneOf(List.of("Always", "IfNotPresent", "Never"))));
    /** The paths that upstream reports for an extra source in a volume, for the sources whose path differs from the field name. */
    private static final Map<String, String> SURPLUS_PATHS = Map.of("cephfs", "cephFS", "downwardAPI", "downwarAPI");

    private static final List<String> HOST_PATH_TYPES = List.of(
            "", "BlockDevice", "CharDevice", "Directory", "DirectoryOrCreate", "File", "FileOrCreate", "Socket");
    private static final Map<String, Pattern> ISCSI_NAMES = Map.of(
            "iqn", Pattern.compile("iqn\\.\\d{4}-\\d{2}\\.[A-Za-z0-9.-]+:[^,;*&$|\\s]+"),
            "eui", Pattern.compile("eui.[A-Za-z0-9]{16}"),
            "naa", Pattern.compile("naa.[A-Za-z0-9]{32}"));
    private static final Pattern HOST_AND_PORT = Pattern.compile("(\\[[^\\[\\]]*]|[^:\\[\\]]*):[^:\\[\\]]*");
    private static final int MAX_UNIT = 255;
    private static final int MAX_DRIVER_BYTES = 63;
    private static final int MAX_TENANT_CHARS = 64;

    private SourceRules() {}

    /** Validates the source of a pod's volume. */
    public static void volume(Field volume) {
        boolean hasSource = false;
        for (Source type : SOURCES) {
            if (!volume.value().hasNonNull(type.name())) {
                continue;
            }
            Field source = volume.get(type.name());
            if (hasSource) {
                volume.get(SURPLUS_PATHS.getOrDefault(type.name(), type.name()))
                        .forbidden("may not specify more than 1 volume type");
            } else {
                check(
                        type,
                        type.name().equals("gcePersistentDisk")
                                ? source.reportedAt(volume.get("persistentDisk"))
                                : source);
            }
            hasSource = true;
        }
        if (!hasSource) {
            volume.required("must specify a volume type");
        }
    }

    /** Validates a source of the named type, which PersistentVolumes share with pods. */
    public static void check(String name, Field source) {
        SOURCES.stream().filter(type -> type.name().equals(name)).forEach(type -> check(type, source));
    }

    private static void check(Source type, Field source) {
        type.required().forEach(field -> source.get(field).require());
        type.rule().accept(source);
    }

    private static void emptyDir(Field source) {
        if (source.get("sizeLimit").text().startsWith("-")) {
            source.get("sizeLimit").forbidden("SizeLimit field must be a valid resource quantity");
        }
    }

    private static void hostPath(Field source) {
        if (source.get("path").require()) {
            Paths.noBacksteps(source.get("path"));
            source.get("type").oneOf(HOST_PATH_TYPES);
        }
    }

    private static void partition(Field source) {
        if (source.get("partition").number() != 0) {
            source.get("partition").between(1, MAX_UNIT);
        }
    }

    private static void nfs(Field source) {
        if (!source.get("path").text().startsWith("/")) {
            source.get("path").invalid("must be an absolute path");
        }
    }

    private static void iscsi(Field source) {
        source.get("iqn").requireAndCheck(SourceRules::iscsiName);
        source.get("lun").between(0, MAX_UNIT);
        boolean usesChap = source.get("chapAuthDiscovery").flag()
                || source.get("chapAuthSession").flag();
        if (usesChap && !source.get("secretRef").isPresent()) {
            source.get("secretRef").required("");
        }
        source.get("initiatorName").reportedAt(source.get("initiatorname")).checkIfPresent(SourceRules::iscsiName);
    }

    private static List<String> iscsiName(String name) {
        Pattern format = ISCSI_NAMES.get(name.substring(0, Math.min(3, name.length())));
        if (format == null) {
            return List.of("must be valid format starting with iqn, eui, or naa");
        }
        return format.matcher(name).matches() ? List.of() : List.of("must be valid format");
    }

    private static void flocker(Field source) {
        Field name = source.get("datasetName");
        if (name.isEmpty() && source.get("datasetUUID").isEmpty()) {
            source.required("one of datasetName and datasetUUID is required");
        } else if (!name.isEmpty() && !source.get("datasetUUID").isEmpty()) {
            source.problems()
                    .invalid(
                            source.place(),
                            "resource",
                            "datasetName and datasetUUID can not be specified simultaneously");
        }
        if (name.text().contains("/")) {
            name.invalid("must not contain '/'");
        }
    }

    private static void secretName(Field source) {
        source.get("secretRef").ifPresent(secret -> secret.get("name").require());
    }

    private static void quobyte(Field source) {
        Field registry = source.get("registry");
        String format = "must be a host:port pair or multiple pairs separated by commas";
        if (registry.isEmpty()) {
            registry.required(format);
        } else if (source.get("tenant").text().length() > MAX_TENANT_CHARS) {
            source.get("tenant").required("must be a UUID and may not exceed a length of 64 characters");
        } else if (!Stream.of(registry.text().split(",", -1)).allMatch(HOST_AND_PORT.asMatchPredicate())) {
            registry.invalid(format);
        }
    }

    private static void fibreChannel(Field source) {
        Field targets = source.get("targetWWNs");
        if (targets.isEmpty()) {
            if (source.get("wwids").isEmpty()) {
                targets.required("must specify either targetWWNs or wwids, but not both");
            }
            return;
        }
        if (!source.get("wwids").isEmpty()) {
            targets.invalid("targetWWNs and wwids can not be specified simultaneously");
        }
        if (!source.get("lun").isPresent()) {
            source.get("lun").required("lun is required if targetWWNs is specified");
        }
        source.get("lun").between(0, MAX_UNIT);
    }

    private static void flexVolume(Field source) {
        source.get("options").entries().forEach((key, option) -> {
            String domain = "." + key.split("/", 2)[0].toLowerCase(Locale.ROOT);
            if (domain.endsWith(".kubernetes.io") || domain.endsWith(".k8s.io")) {
                source.problems().invalid(option.place(), key, "kubernetes.io and k8s.io namespaces are reserved");
            }
        });
    }

    private static void azureDisk(Field source) {
        source.get("cachingMode").oneOfIfPresent(List.of("None", "ReadOnly", "ReadWrite"));
        source.get("kind").oneOfIfPresent(List.of("Dedicated", "Managed", "Shared"));
        boolean isManaged = source.get("kind").is("Managed");
        Field uri = source.get("diskURI");
        if (!uri.text().startsWith(isManaged ? "/subscriptions/" : "https://")) {
            uri.oneOf(List.of(
                    isManaged
                            ? "/subscriptions/{sub-id}/resourcegroups/{group-name}/providers/microsoft.compute/disks/{disk-id}"
                            : "https://{account-name}.blob.core.windows.net/{container-name}/{disk-name}.vhd"));
        }
    }

    private static void storageOs(Field source) {
        source.get("volumeName").requireAndCheck(Names::dns1123Label);
        source.get("volumeNamespace").checkUnlessEmpty(Names::dns1123Label);
        secretName(source);
    }

    private static void csi(Field source) {
        Field driver = source.get("driver");
        driver.maxBytes(MAX_DRIVER_BYTES);
        driver.check(name -> Names.dns1123Subdomain(name.toLowerCase(Locale.ROOT)));
        Field secret = source.get("nodePublishSecretRef");
        if (secret.isPresent() && secret.get("name").require()) {
            secret.get("name").reportedAt(source.get("name")).check(Names::dns1123Subdomain);
        }
    }

    private static void ephemeral(Field source) {
        Field template = source.get("volumeClaimTemplate");
        if (template.isPresent()) {
            ClaimSpecRules.template(template);
        } else {
            template.required("");
        }
    }
}
