@echo off
rem Starts the server on Windows, or runs one of its commands. Arguments go to the server.
rem   JAVA_HOME, JAVA_OPTS   the JVM, and options for it
rem   REGISTRY_HOME          with the release archive: where config and data are, instead of above this script
rem Paths stand only in quotes and outside of blocks, since they may hold any sign.
setlocal DisableDelayedExpansion
set "JAR=%~dp0..\registry-server.jar"
set "JAVA=java"
set "TO_STDERR="
if not defined JAVA_HOME goto find_version
set "JAVA=%JAVA_HOME:"=%\bin\java"
rem A relative path would lead elsewhere from the home.
for %%j in ("%JAVA%") do set "JAVA=%%~fj"

:find_version
call :ask_java
if not defined VERSION goto no_java
for /f "delims=.-+" %%m in ("%VERSION%") do set "MAJOR=%%m"
if %MAJOR% lss 17 goto old_java

rem The JVM options that we ship. The script "registry" beside this one gives their reasons.
set "OPTIONS=-XX:+ExitOnOutOfMemoryError"
if not defined SERVER_VM goto any_vm
set "OPTIONS=%OPTIONS% -XX:FreqInlineSize=100 -XX:InlineSmallCode=1000"
if %MAJOR% lss 20 set "OPTIONS=%OPTIONS% -XX:-G1UseAdaptiveConcRefinement -XX:G1ConcRefinementGreenZone=2048"
set "OPTIONS=%OPTIONS% -XX:G1PeriodicGCInterval=300000"
if %MAJOR% geq 25 set "OPTIONS=%OPTIONS% -XX:+UseCompactObjectHeaders"
:any_vm
if %MAJOR% geq 24 set "OPTIONS=%OPTIONS% --sun-misc-unsafe-memory-access=allow"

rem A server takes only settings. Their names have a dot, unlike the options that may stand before a command.
if "%~1"=="" goto server
for /f "delims==" %%n in ("%~1") do set "FIRST=%%n"
if "%FIRST%"=="--debug" goto server
if "%FIRST%"=="--trace" goto server
if "%FIRST:~0,2%"=="--" if not "%FIRST:.=%"=="%FIRST%" goto server

rem A command stays in the caller's directory, and ends before the optimizing compiler pays off. One for a backup needs it.
set "BRIEF=true"
for %%c in (backup verify-backup restore) do if "%FIRST%"=="%%c" set "BRIEF="
if defined BRIEF set "OPTIONS=%OPTIONS% -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=5"
rem Its standard output holds only its result. OpenJ9 would print a line for these options.
if not defined OPENJ9 set "TO_STDERR=-Xlog:all=off:stdout -XX:+DisplayVMOutputToStderr"
if not defined OPENJ9 set "OPTIONS=%OPTIONS% -Xlog:all=warning:stderr"
rem It must not start the server's agents.
for %%v in (JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS JAVA_OPTS) do if defined %%v call :ignore_server_options %%v
goto run

:server
rem Only the release archive has a home. Elsewhere the server runs in the caller's directory, like "java -jar".
if not exist "%~dp0..\config" goto run
if not defined REGISTRY_HOME set "REGISTRY_HOME=%~dp0.."
set "REGISTRY_HOME=%REGISTRY_HOME:"=%"
cd /d "%REGISTRY_HOME%" 2>nul
if errorlevel 1 goto no_home
rem The server would warn of a variable that is none of its settings.
set "REGISTRY_HOME="

:run
"%JAVA%" %TO_STDERR% %OPTIONS:""="% %JAVA_OPTS% %TO_STDERR% -jar "%JAR%" %*
set "STATUS=%ERRORLEVEL%"
goto end

:no_java
echo registry: Java was not found: "%JAVA%" (expected: Java 17 or later in JAVA_HOME, or on the path) 1>&2
goto failed

:old_java
echo registry: Java %VERSION% is too old: "%JAVA%" (expected: Java 17 or later in JAVA_HOME, or on the path) 1>&2
goto failed

:no_home
echo registry: REGISTRY_HOME: "%REGISTRY_HOME%" (expected: a directory that this user may enter, on a drive with a letter) 1>&2

:failed
set "STATUS=1"

:end
rem After a double click, the window would close with the error. Ctrl+C gives the status 130.
if "%~1"=="" if not "%STATUS%"=="0" if not "%STATUS%"=="130" pause
exit /b %STATUS%

rem Turns these options in a variable into system properties that nothing reads, as the script "registry" does.
rem Quotes are doubled meanwhile, so that signs such as the ampersand stay quoted.
rem A variable without such options is left alone.
:ignore_server_options
call set "GIVEN=%%%1:"=""%%"
set "KEPT=%GIVEN%"
for %%o in (-javaagent: -agentlib: -agentpath: -Xrunjdwp -Dcom.sun.management) do call :ignore %%o
for %%o in (-XX:StartFlightRecording -Xlog:gc -Xloggc: -verbose:gc -XX:+PrintGC --show-version) do call :ignore %%o
if "%KEPT%"=="%GIVEN%" exit /b
if "%1"=="JAVA_OPTS" goto replace_java_opts
rem The JVM reads the other variables itself, and takes single quotes as well. An apostrophe would pair with those, so a
rem variable with both kinds is left alone.
if "%KEPT:'=%"=="%KEPT%" goto replace_variable
if not "%KEPT:""=%"=="%KEPT%" exit /b

:replace_variable
set "%1=%KEPT:""='%"
exit /b

:replace_java_opts
set "OPTIONS=%OPTIONS% %KEPT%"
set "JAVA_OPTS="
exit /b

:ignore
call set "KEPT=%%KEPT:%1=-Dignored%1%%"
exit /b

rem Sets VERSION, OPENJ9, and SERVER_VM if the JVM has the optimizing compiler. An agent must not take this JVM for a server.
:ask_java
setlocal
set "JAVA_TOOL_OPTIONS="
set "JDK_JAVA_OPTIONS="
set "_JAVA_OPTIONS="
set "VERSION="
set "SERVER_VM="
set "OPENJ9="
for /f "tokens=1-4" %%a in ('call "%JAVA%" -version 2^>^&1') do (
    if "%%b"=="version" set "VERSION=%%~c"
    if "%%b"=="OpenJ9" set "OPENJ9=true"
    if "%%b"=="Server" set "SERVER_VM=true"
    if "%%c"=="Server" set "SERVER_VM=true"
    if "%%d"=="Server" set "SERVER_VM=true"
)
endlocal & set "VERSION=%VERSION%" & set "SERVER_VM=%SERVER_VM%" & set "OPENJ9=%OPENJ9%"
exit /b
