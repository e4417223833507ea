package io.registry.server.diagnostics;

import io.registry.server.core.member.Problem;
import io.registry.server.core.member.Problem.Kind;
import io.registry.server.core.member.Problem.Severity;
import io.registry.server.core.service.MassLossProtection;
import io.registry.server.core.service.RetainedLoss;
import java.util.function.Consumer;

/** Reports the instances that mass-loss protection retains. On the loop. */
public final class LossProblems implements ProblemSource {

    private final MassLossProtection protection;

    public LossProblems(MassLossProtection protection) {
        this.protection = protection;
    }

    @Override
    public void collect(Consumer<Problem> found) {
        for (RetainedLoss loss : protection.list()) {
            int lost = loss.lost().size();
            found.accept(new Problem(
                            Kind.LOSS_HELD,
                            Severity.WARNING,
                            loss.service().toString(),
                            lost + " of " + (lost + loss.living()) + " instances of " + loss.service()
                                    + " were lost at once, from " + loss.addresses()
                                    + " addresses. Consumers are still shown them, for " + loss.endsInMillis() / 1000
                                    + " s at most.",
                            "Find out whether they have died, or cannot reach the registry. If they are gone, end it with DELETE"
                                    + " /nacos/v3/admin/ns/hold.",
                            loss.sinceMillis())
                    .because("loss-held")
                    .about(loss.service())
                    .with("count", lost)
                    .with("total", lost + loss.living())
                    .with("seconds", loss.endsInMillis() / 1000));
        }
    }
}
