import{e as o,f as r,g as m}from"./part-IYVHOSA6.js";import"./part-BFRG5Z4T.js";export{r as setNotifications,o as showNotification,m as useNotifications};
