"""Terms of office: notices about them, and ending the terms that have expired."""
