package io.kvorum.apiserver.admission;

import io.kvorum.apiserver.admission.AdmissionMetrics.Phase;
import io.kvorum.apiserver.admission.AdmissionMetrics.Timer;
import io.kvorum.apiserver.admission.request.Admission;
import io.kvorum.apiserver.admission.request.AdmissionPlugin;
import io.kvorum.apiserver.admission.request.AdmissionRequest;
import java.util.ArrayList;
import java.util.List;

/** An admission chain that records its duration and that of each plugin. Thread-safe. */
final class MeasuredAdmission implements Admission {
    private final AdmissionChain chain;
    private final Timer timer;

    MeasuredAdmission(List<AdmissionPlugin> plugins, AdmissionMetrics metrics) {
        List<Timer> timers =
                plugins.stream().map(plugin -> metrics.plugin(plugin.name())).toList();
        this.chain = new AdmissionChain(List.of(new MeasuredPlugins(plugins, timers)));
        this.timer = metrics.chain();
    }

    @Override
    public void change(AdmissionRequest request) {
        run(Phase.MUTATING, request);
    }

    @Override
    public void check(AdmissionRequest request) {
        run(Phase.VALIDATING, request);
    }

    private void run(Phase phase, AdmissionRequest request) {
        long start = System.nanoTime();
        boolean isRejected = true;
        try {
            switch (phase) {
                case MUTATING -> chain.change(request);
                case VALIDATING -> chain.check(request);
            }
            isRejected = false;
        } finally {
            timer.observe(phase, request.operation(), isRejected, System.nanoTime() - start);
        }
    }

    /** Runs the plugins in order. One plugin's end is the next one's start, which halves the number of clock reads. */
    private record MeasuredPlugins(List<AdmissionPlugin> plugins, List<Timer> timers) implements AdmissionPlugin {
        @Override
        public void change(AdmissionRequest request) {
            run(Phase.MUTATING, request);
        }

        @Override
        public void check(AdmissionRequest request) {
            run(Phase.VALIDATING, request);
        }

        @Override
        public List<String> warnings(AdmissionRequest request) {
            List<String> all = new ArrayList<>();
            plugins.forEach(plugin -> all.addAll(plugin.warnings(request)));
            return all;
        }

        private void run(Phase phase, AdmissionRequest request) {
            long start = System.nanoTime();
            for (int i = 0; i < plugins.size(); i++) {
                AdmissionPlugin plugin = plugins.get(i);
                boolean isRejected = true;
                try {
                    switch (phase) {
                        case MUTATING -> plugin.change(request);
                        case VALIDATING -> plugin.check(request);
                    }
                    isRejected = false;
                } finally {
                    long nanos = System.nanoTime() - start;
                    start += nanos;
                    timers.get(i).observe(phase, request.operation(), isRejected, nanos);
                    if (plugin.callsWebhooks()) {
                        request.context().addWebhookTime(nanos);
                    }
                }
            }
        }
    }
}
