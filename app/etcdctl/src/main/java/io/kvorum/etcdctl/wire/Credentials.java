package io.kvorum.etcdctl.wire;

/** A user name and password. An empty name means no authentication. {@code toString} hides the password. */
public record Credentials(String user, String password) {
    public static final Credentials NONE = new Credentials("", "");

    /** Returns true if both the user name and the password are set. etcd's client authenticates only then. */
    boolean complete() {
        return !user.isEmpty() && !password.isEmpty();
    }

    @Override
    public String toString() {
        return "Credentials[user=" + user + "]";
    }
}
