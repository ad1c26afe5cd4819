package dev.quorate.core.check;

import dev.quorate.core.check.Routine.Site;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;

/**
 * A call in the code.
 *
 * @param operands the arguments, after the receiver if there is one
 */
record Call(Site site, Class<?> owner, String name, MethodTypeDesc type, List<Flow> operands, Flow result) {
    boolean hasReceiver() {
        return operands.size() > type.parameterCount();
    }

    boolean isConstructor() {
        return name.equals(ConstantDescs.INIT_NAME);
    }

    /** The value that it produces, which for a constructor is the new object. */
    Flow product() {
        return isConstructor() ? operands.getFirst() : result;
    }

    List<Flow> arguments() {
        return hasReceiver() ? operands.subList(1, operands.size()) : operands;
    }

    Call on(Class<?> declaring) {
        return new Call(site, declaring, name, type, operands, result);
    }

    @Override
    public String toString() {
        return owner.getName() + "." + name;
    }
}
