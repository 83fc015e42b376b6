package dev.faultline.harness.cluster;

import dev.faultline.harness.system.Timekeeping;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.nemeses.Role;
import dev.faultline.nemeses.Roles;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant.ClockShape;
import java.util.ArrayList;
import java.util.List;

/** Determines the clock faults of each role, if the roles read the time in different ways. */
record RoleClocks(SystemDescription system, ClusterKind kind) {

  /** Lists each clock fault that only some roles support among their optional faults. */
  Roles withOptionalClockFaults(Roles roles) {
    if (kind == ClusterKind.SIMULATED
        || roles.named().isEmpty()
        || system.timekeeping() != Timekeeping.UNKNOWN) {
      return roles;
    }
    List<Role> all = new ArrayList<>();
    for (Role role : roles.all()) {
      List<String> faults = new ArrayList<>(role.optionalFaults());
      for (ClockShape shape : ClockShape.values()) {
        if (supports(role, shape)
            && !roles.all().stream().allMatch(each -> supports(each, shape))) {
          faults.add(new FaultSpec(StandardFault.CLOCK, shape).toString());
        }
      }
      all.add(new Role(role.name(), role.nodes(), role.uses(), role.reportsLeader(), faults));
    }
    return new Roles(roles.nodes(), all, roles.clientNodes(), roles.isMesh());
  }

  private boolean supports(Role role, ClockShape shape) {
    Timekeeping clock = system.roleOf(role.nodes().getFirst()).timekeeping();
    // Over SSH, the host's wall clock is set, however the node reads it.
    return shape == ClockShape.RATE
        ? clock == Timekeeping.SERVED
        : clock == Timekeeping.LIBC || kind == ClusterKind.SSH;
  }
}
