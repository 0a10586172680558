package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.validation.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Validates {@code spec.os}, the fields that depend on it, and Windows options. Stateless. */
final class OsRules {
    private static final List<String> LINUX_POD_SECURITY = List.of(
            "appArmorProfile",
            "seLinuxOptions",
            "seccompProfile",
            "fsGroup",
            "fsGroupChangePolicy",
            "sysctls",
            "runAsUser",
            "runAsGroup",
            "supplementalGroups",
            "supplementalGroupsPolicy",
            "seLinuxChangePolicy");
    private static final List<String> LINUX_CONTAINER_SECURITY = List.of(
            "appArmorProfile",
            "seLinuxOptions",
            "seccompProfile",
            "capabilities",
            "readOnlyRootFilesystem",
            "privileged",
            "allowPrivilegeEscalation",
            "procMount",
            "runAsUser",
            "runAsGroup");
    private static final Pattern CONTROL_CHARACTER = Pattern.compile("\\p{Cntrl}");
    private static final Pattern NETBIOS_DOMAIN = Pattern.compile("[^\\\\/:*?\"<>|.][^\\\\/:*?\"<>|]{0,14}");
    private static final String DNS_LABEL = "[a-zA-Z0-9]([-a-zA-Z0-9]{0,61}[a-zA-Z0-9])?";
    private static final Pattern DNS_DOMAIN = Pattern.compile(DNS_LABEL + "(\\." + DNS_LABEL + ")*");
    private static final String NOT_IN_USER_NAMES = "\"/\\:;|=,+*?<>@[]";
    private static final int MAX_DOMAIN_CHARS = 255;
    private static final int MAX_USER_CHARS = 104;
    private static final int MAX_CREDENTIAL_SPEC_CHARS = 64 * 1024;

    private OsRules() {}

    static void check(Field spec) {
        hostProcess(spec);
        Field os = spec.get("os");
        if (!os.isPresent() || !os.get("name").require()) {
            return;
        }
        os.get("name").reportedAt(os).oneOf(List.of("linux", "windows"));
        if (os.get("name").is("linux")) {
            forbid(
                    spec,
                    List.of("windowsOptions"),
                    List.of("windowsOptions"),
                    "windows options cannot be set for a linux pod");
        } else if (os.get("name").is("windows")) {
            String why = "cannot be set for a windows pod";
            Stream.of("hostUsers", "shareProcessNamespace")
                    .map(spec::get)
                    .filter(Field::isPresent)
                    .forEach(field -> field.forbidden(why));
            Stream.of("hostPID", "hostIPC").map(spec::get).filter(Field::flag).forEach(field -> field.forbidden(why));
            forbid(spec, LINUX_POD_SECURITY, LINUX_CONTAINER_SECURITY, why);
        }
    }

    private static void forbid(Field spec, List<String> ofPod, List<String> ofContainers, String why) {
        ofPod.forEach(name -> spec.get("securityContext", name).ifPresent(field -> field.forbidden(why)));
        for (Field container : Containers.all(spec)) {
            ofContainers.forEach(
                    name -> container.get("securityContext", name).ifPresent(field -> field.forbidden(why)));
        }
    }

    private static void hostProcess(Field spec) {
        Field ofPod = spec.get("securityContext", "windowsOptions", "hostProcess");
        List<Field> containers = Containers.all(spec);
        int hostProcesses = 0;
        for (Field container : containers) {
            Field own = container.get("securityContext", "windowsOptions", "hostProcess");
            if (own.isPresent() && ofPod.isPresent() && own.flag() != ofPod.flag()) {
                own.invalid("pod hostProcess value must be identical if both are specified, was " + ofPod.flag());
            }
            hostProcesses += (own.isPresent() ? own : ofPod).flag() ? 1 : 0;
        }
        if (hostProcesses > 0 && hostProcesses < containers.size()) {
            spec.problems()
                    .invalid(
                            spec.place(),
                            "",
                            "If pod contains any hostProcess containers then all containers must be HostProcess containers");
        }
        if (hostProcesses > 0 && !spec.get("hostNetwork").flag()) {
            spec.get("hostNetwork").invalid("hostNetwork must be true if pod contains any hostProcess containers");
        }
    }

    static void windowsOptions(Field options) {
        options.get("gmsaCredentialSpecName").checkIfPresent(Names::dns1123Subdomain);
        Field credentials = options.get("gmsaCredentialSpec");
        if (credentials.isPresent() && credentials.isEmpty()) {
            credentials.invalid("gmsaCredentialSpec cannot be an empty string");
        } else if (credentials.text().length() > MAX_CREDENTIAL_SPEC_CHARS) {
            credentials.problems().invalid(credentials.place(), "gmsaCredentialSpec size must be under 64 KiB");
        }
        options.get("runAsUserName").checkIfPresent(OsRules::userName);
    }

    private static List<String> userName(String name) {
        String[] parts = name.split("\\\\", -1);
        if (name.isEmpty()) {
            return List.of("runAsUserName cannot be an empty string");
        } else if (CONTROL_CHARACTER.matcher(name).find()) {
            return List.of("runAsUserName cannot contain control characters");
        } else if (parts.length > 2) {
            return List.of("runAsUserName cannot contain more than one backslash");
        }
        List<String> errors = new ArrayList<>();
        if (parts.length == 2 && parts[0].length() > MAX_DOMAIN_CHARS) {
            errors.add("runAsUserName's Domain length must be under 256 characters");
        } else if (parts.length == 2
                && !NETBIOS_DOMAIN.matcher(parts[0]).matches()
                && !DNS_DOMAIN.matcher(parts[0]).matches()) {
            errors.add("runAsUserName's Domain doesn't match the NetBios nor the DNS format");
        }
        String user = parts[parts.length - 1];
        if (user.isEmpty()) {
            errors.add("runAsUserName's User cannot be empty");
        } else if (user.length() > MAX_USER_CHARS) {
            errors.add("runAsUserName's User length must not be longer than 104 characters");
        } else if (user.matches("[. ]+")) {
            errors.add("runAsUserName's User cannot contain only periods or spaces");
        }
        if (user.chars().anyMatch(c -> NOT_IN_USER_NAMES.indexOf(c) >= 0)) {
            errors.add("runAsUserName's User cannot contain the following characters: " + NOT_IN_USER_NAMES);
        }
        return errors;
    }
}
