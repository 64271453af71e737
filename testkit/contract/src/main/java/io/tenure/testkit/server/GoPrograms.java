package io.tenure.testkit.server;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Server programs that Go builds from published modules. A folder of the class path has their
 * {@code go.mod}, which names the programs with {@code tool} and pins every version, and their
 * {@code go.sum}; a program of one's own is its {@code main.go}.
 *
 * <p>What is built stays in the user's cache, where JVMs that want the same programs build them
 * once. Go 1.21 or newer must be on the {@code PATH}; it fetches the version that {@code go.mod}
 * asks for.
 */
public final class GoPrograms {
  private static final String MAIN = "main.go";

  private GoPrograms() {}

  /**
   * Returns the programs of a folder, and builds them if they are missing, which can take minutes.
   *
   * @param owner a class of the package that the folder is in
   * @param folder its name, for example {@code etcd-3.7.4}
   * @return the directory with the programs, each called like the last part of its package's path
   *     that is not a version; that of {@code main.go} is called like the module
   * @throws IOException if there is no such folder, or the programs cannot be built; the message
   *     says why
   */
  public static Path build(Class<?> owner, String folder) throws IOException {
    return of(owner, folder)
        .orElseThrow(() -> new FileNotFoundException("there is no " + folder + "/go.mod"))
        .get();
  }

  /** The build of a folder; empty if there is no such folder. */
  static Optional<ProgramBuild> of(Class<?> owner, String folder) throws IOException {
    Map<String, String> files = new HashMap<>();
    for (String file : List.of("go.mod", "go.sum", MAIN)) {
      ProgramBuild.resource(owner, folder + "/" + file).ifPresent(text -> files.put(file, text));
    }
    String packages = files.containsKey(MAIN) ? "." : "tool";
    return files.containsKey("go.mod")
        ? Optional.of(
            new ProgramBuild(
                folder, files, List.of("go", "build", "-o", ProgramBuild.PROGRAMS + "/", packages)))
        : Optional.empty();
  }
}
