import{e as o,f as r,g as m}from"./part-H7MG4XDJ.js";import"./part-PJWWQQZI.js";export{r as setNotifications,o as showNotification,m as useNotifications};
