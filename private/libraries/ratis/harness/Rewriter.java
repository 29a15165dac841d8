package harness;

import static org.objectweb.asm.Opcodes.ACC_SYNCHRONIZED;
import static org.objectweb.asm.Opcodes.ALOAD;
import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.DUP;
import static org.objectweb.asm.Opcodes.INVOKESTATIC;
import static org.objectweb.asm.Opcodes.MONITORENTER;

import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Type;

/**
 * Copies the library's classes, with calls to {@link Replacements} and {@link Hooks}.
 *
 * <p>Usage: {@code Rewriter OUTPUT_DIRECTORY JAR...}
 */
public final class Rewriter extends ClassVisitor {
    private static final String THREAD = "java/lang/Thread";
    private static final String SIMULATED_THREAD = Type.getInternalName(SimulatedThread.class);
    private static final List<Method> REPLACEMENTS = Arrays.stream(Replacements.class.getDeclaredMethods())
            .filter(method -> Modifier.isPublic(method.getModifiers()))
            .toList();

    private String className;

    private Rewriter(ClassWriter writer) {
        super(ASM9, writer);
    }

    public static void main(String[] args) throws IOException {
        for (String path : List.of(args).subList(1, args.length))
            try (ZipFile jar = new ZipFile(path)) {
                for (ZipEntry entry : Collections.list(jar.entries())) {
                    if (!entry.getName().endsWith(".class")) continue;
                    ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
                    new ClassReader(jar.getInputStream(entry)).accept(new Rewriter(writer), 0);
                    Path file = Path.of(args[0], entry.getName());
                    Files.createDirectories(file.getParent());
                    Files.write(file, writer.toByteArray());
                }
            }
    }

    @Override
    public void visit(int version, int access, String name, String signature, String parent, String[] interfaces) {
        className = name.substring(name.lastIndexOf('/') + 1);
        super.visit(version, access, name, signature, THREAD.equals(parent) ? SIMULATED_THREAD : parent, interfaces);
    }

    @Override
    public MethodVisitor visitMethod(int access, String name, String type, String signature, String[] exceptions) {
        // These methods never block, so they only have to wait until the monitor is free.
        boolean locksServer = className.equals("RaftServerImpl") && (access & ACC_SYNCHRONIZED) != 0;
        int newAccess = locksServer ? access & ~ACC_SYNCHRONIZED : access;
        MethodVisitor next = super.visitMethod(newAccess, name, type, signature, exceptions);
        return new MethodRewriter(next, className + "." + name + type, locksServer);
    }

    private static final class MethodRewriter extends MethodVisitor {
        private final String method;
        private final boolean locksServer;

        MethodRewriter(MethodVisitor next, String method, boolean locksServer) {
            super(ASM9, next);
            this.method = method;
            this.locksServer = locksServer;
        }

        @Override
        public void visitCode() {
            super.visitCode();
            if (locksServer) {
                super.visitVarInsn(ALOAD, 0);
                callHook("beforeLock", "(Ljava/lang/Object;)V");
            } else if (method.startsWith("ServerState.initElection(")) {
                super.visitVarInsn(ALOAD, 1);
                callHook("beforeElection", "(Ljava/lang/Object;)V");
            } else if (method.startsWith("RaftLogBase.append(J") || method.startsWith("RaftLogBase.appendMetadata(")) {
                callHook("beforeLeaderAppend", "()V");
            } else if (method.equals("RaftServerImpl.close()V")) {
                callHook("beforeClose", "()V");
            }
        }

        @Override
        public void visitInsn(int opcode) {
            if (opcode == MONITORENTER) {
                super.visitInsn(DUP);
                callHook("beforeLock", "(Ljava/lang/Object;)V");
            }
            super.visitInsn(opcode);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String type, boolean isInterface) {
            for (Method replacement : REPLACEMENTS)
                if (replacement.getName().equals(name) && fits(replacement, opcode, owner, type)) {
                    String target = Type.getInternalName(Replacements.class);
                    super.visitMethodInsn(INVOKESTATIC, target, name, Type.getMethodDescriptor(replacement), false);
                    return;
                }
            boolean isSuperCall = method.startsWith("Daemon.<init>") && owner.equals(THREAD) && name.equals("<init>");
            super.visitMethodInsn(opcode, isSuperCall ? SIMULATED_THREAD : owner, name, type, isInterface);
        }

        private void callHook(String name, String type) {
            super.visitMethodInsn(INVOKESTATIC, Type.getInternalName(Hooks.class), name, type, false);
        }
    }

    private static boolean fits(Method replacement, int opcode, String owner, String type) {
        String own = Type.getMethodDescriptor(replacement);
        if (opcode == INVOKESTATIC) return own.equals(type);
        if (replacement.getParameterCount() == 0 || !owner.startsWith("java/")) return false;
        Class<?> receiver = replacement.getParameterTypes()[0];
        try {
            return own.equals("(" + Type.getDescriptor(receiver) + type.substring(1))
                    && receiver.isAssignableFrom(Class.forName(owner.replace('/', '.')));
        } catch (ClassNotFoundException error) {
            throw new IllegalStateException(error);
        }
    }
}
