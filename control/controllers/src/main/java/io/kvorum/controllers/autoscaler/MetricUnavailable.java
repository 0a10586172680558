package io.kvorum.controllers.autoscaler;

/** A metric is currently unavailable. The message is shown in the autoscaler's conditions and events. */
final class MetricUnavailable extends RuntimeException {
    private static final long serialVersionUID = 1;

    MetricUnavailable(String why) {
        super(why);
    }

    String why() {
        return String.valueOf(getMessage());
    }
}
