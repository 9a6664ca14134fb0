import{e as o,f as r,g as m}from"./part-W5AEJROH.js";import"./part-HSEWWJ2Z.js";export{r as setNotifications,o as showNotification,m as useNotifications};
