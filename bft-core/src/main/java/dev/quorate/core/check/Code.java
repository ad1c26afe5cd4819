package dev.quorate.core.check;

import java.lang.classfile.Attributes;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.reflect.AccessFlag;
import java.util.List;

/** A method in a class file. */
record Code(Class<?> owner, MethodModel model) {
    String name() {
        return model.methodName().stringValue();
    }

    boolean is(AccessFlag flag) {
        return model.flags().has(flag);
    }

    List<CodeElement> instructions() {
        return model.code().map(CodeModel::elementList).orElse(List.of());
    }

    /** Null if the class file does not name it. */
    String sourceFile() {
        return model.parent()
                .flatMap(type -> type.findAttribute(Attributes.sourceFile()))
                .map(source -> source.sourceFile().stringValue())
                .orElse(null);
    }
}
