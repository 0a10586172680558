package io.kvorum.status.doctor.check;

import java.util.regex.Pattern;
import tools.jackson.databind.json.JsonMapper;

/** Builds the shell commands of findings. Stateless. */
final class FixCommands {
    static final String RESTART_SERVER = "systemctl restart k3s";

    private static final String DROP_INS = "/etc/rancher/k3s/config.yaml.d";
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_./:@%+,][-A-Za-z0-9_./:@%+,=]*");

    private FixCommands() {}

    /** Quotes a word for a POSIX shell, unless it has no special characters. */
    static String quote(String word) {
        return PLAIN.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    /** Writes one key to a configuration file of its own, named after the topic, and restarts the server. */
    static String configure(String topic, String key, String value) {
        String file = DROP_INS + "/zz-" + topic.replaceAll("[^A-Za-z0-9.]", "-") + ".yaml";
        String line = key + ": " + JsonMapper.shared().writeValueAsString(value);
        return "mkdir -p %s && printf '%%s\\n' %s > %s && %s".formatted(DROP_INS, quote(line), file, RESTART_SERVER);
    }

    /** Opens the files that mention a setting in an editor, and restarts the server. */
    static String edit(String setting) {
        return "vi $(grep -rlsF -e %s /etc/rancher/k3s/config.yaml* /etc/systemd/system/k3s.service*) && systemctl daemon-reload && %s"
                .formatted(quote(setting), RESTART_SERVER);
    }

    static String openPort(int port, String protocol) {
        return "ufw allow %1$d/%2$s || (firewall-cmd --permanent --add-port=%1$d/%2$s && firewall-cmd --reload)"
                .formatted(port, protocol);
    }
}
